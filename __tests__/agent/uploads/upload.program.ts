/** Runs both ends of the bundled program, with a pipe in the place of SSH. */
import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { loaderArguments } from "../../../machines/protocol/program-loader";
import type { Part } from "../../../machines/agent/uploads/request";
import { bundlesFolder } from "../../../lib/machine/programs";
import { cachedDigests } from "../../../lib/task/volumes/uploads/digest-cache";
import { listSource } from "../../../lib/task/volumes/uploads/source-files";
import { uploadEntries, versionOf } from "../../../lib/task/volumes/uploads/upload-entries";
import type { UploadEntry } from "../../../lib/contracts/upload-format";
import { commitFiles } from "../../support/repositories";

const DATA = "volume/data/folders/app";

let home: string;
const at = (...parts: string[]) => join(home, ...parts);

beforeEach(() => {
  home = fs.mkdtempSync(join(tmpdir(), "upload-"));
  fs.mkdirSync(at("volume"));
  // The real one would wait for the writes of all other tests.
  write("bin", { sync: "#!/bin/sh" });
  fs.chmodSync(at("bin/sync"), 0o755);
  fs.copyFileSync(join(bundlesFolder(), "sessions/upload.js"), at("upload.cjs"));
});
afterEach(() => fs.rmSync(home, { recursive: true }));

function write(folder: string, files: Record<string, string | Buffer | null>): void {
  for (const [path, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(at(folder, path)), { recursive: true });
    if (content === null) fs.rmSync(at(folder, path), { recursive: true });
    else fs.writeFileSync(at(folder, path), content);
  }
}

function read(folder: string): Record<string, string> {
  const entries = listSource(at(folder)).entries.filter(({ kind }) => kind !== "folder");
  const textOf = (file: string, kind: string) =>
    kind === "link" ? `-> ${fs.readlinkSync(file)}` : fs.readFileSync(file, "latin1");
  return Object.fromEntries(entries.map(({ path, kind }) => [path, textOf(at(folder, path), kind)]));
}

function synth(...more: UploadEntry[]): void {
  const upload = {
    name: "./app",
    source: at("app"),
    root: "folders/app",
    folder: at("volume"),
    isWritable: true,
  };
  const files = listSource(upload.source);
  const { entries, leftOut } = uploadEntries(
    upload,
    files,
    cachedDigests(upload.source, files.entries, at("cache")),
  );
  const manifest = {
    ...upload,
    relativeSource: "app",
    entries: [...entries, ...more],
    leftOut,
    mounted: [upload.root],
    version: versionOf(entries, ""),
  };
  fs.writeFileSync(at("manifest.json"), JSON.stringify(manifest));
}

/** @param network a command between the two ends */
function ask(verb: string, { input = "", network = "cat", run = "" } = {}) {
  const receiver = `node ${loaderArguments(fs.statSync(at("upload.cjs")).size)}`;
  const env = { ...process.env, MESOS_UPLOADS_RUN: run, PATH: `${at("bin")}:${process.env.PATH}` };
  return spawnSync("bash", ["-c", `node upload.cjs ${verb} | ${network} | ${receiver}`], {
    cwd: home,
    input,
    env,
    encoding: "utf8",
  });
}

function upload(files: Parameters<typeof write>[1], network?: string): string {
  write("app", files);
  synth();
  const survey = ask("survey");
  return survey.stderr + ask("send", { input: survey.stdout, network }).stderr;
}

describe("an upload", () => {
  it("transfers unusual names, links and modes, and later only the changes", () => {
    const odd = { "a b/-$(x)\n'é": "1", "__proto__/constructor": "", ["n".repeat(255)]: "1" };
    write("app", { ...odd, run: "1", key: "1", old: "1", both: "1", "terraform.tfstate": "secret" });
    execFileSync("sh", ["-c", "chmod 775 run; chmod 600 key; ln -s ../nowhere link; mkfifo pipe"], {
      cwd: at("app"),
    });
    expect(upload({})).toContain("./app: 8 new files (6 B)\n");
    expect(["run", "key", "old"].map((name) => fs.statSync(at(DATA, name)).mode & 0o777)).toEqual([
      0o755, 0o600, 0o644,
    ]);
    expect(fs.existsSync(at(DATA, "terraform.tfstate"))).toBe(false);
    write(DATA, { both: "task" });
    fs.chmodSync(at(DATA, "key"), 0o640);

    const said = upload({ key: "22", old: null, both: "2" });

    expect(said).toContain("uploading, 0 B of 2 B");
    expect(said).toContain('conflict: "./app/both" was changed both here and by a task');
    expect(read(DATA)).toEqual({ ...odd, run: "1", key: "22", both: "task", link: "-> ../nowhere" });
    expect(fs.statSync(at(DATA, "key")).mode & 0o777).toBe(0o640);
    expect(read(`${/volume\/replaced\/\S+/.exec(said)?.[0]}/folders/app`)).toEqual({ key: "1", old: "1" });
  });

  it("removes secrets for good, and keeps those that a task has changed beyond the 30 days", () => {
    upload({ ".env": "1", "prod.env": "1", page: "1" });
    ask("settle");
    write(DATA, { ".env": "task" });
    write("app", { ".env": null, "prod.env": null, page: "2" });
    synth();
    const manifest = JSON.parse(fs.readFileSync(at("manifest.json"), "utf8")) as object;
    const withdrawn = ["folders/app/.env", "folders/app/prod.env"];
    fs.writeFileSync(at("manifest.json"), JSON.stringify({ ...manifest, withdrawn, leftOut: withdrawn }));

    const said = ask("send", { input: ask("survey").stdout }).stderr;
    ask("undo");

    expect(said).toContain('"./app/prod.env" is removed, because others could read it there');
    expect(read(DATA)).toEqual({ page: "1" });
    expect(fs.readFileSync(/\S+\/replaced\/secrets-\S+/.exec(said)?.[0] ?? "", "utf8")).toBe("task");
  });

  it("keeps a file closed to others, and lists it for the agent", () => {
    write("app", { "conf/db": "1" });
    execFileSync("chmod", ["-R", "g+rX,o=", at("app/conf")]);
    upload({});

    expect(["conf", "conf/db"].map((name) => fs.statSync(at(DATA, name)).mode & 0o777)).toEqual([
      0o750, 0o640,
    ]);
    expect(read("volume/data")[".group-only"]).toBe("/folders/app/conf\0/folders/app/conf/db\0");
  });

  it("gives tracked files the modes of other clones, if a umask has closed the whole clone", () => {
    commitFiles(at("app"), { "conf/page": "1", key: "PRIVATE KEY-----" });
    write("app", { own: "1" });
    execFileSync("chmod", ["-R", "go=", at("app")]);
    upload({});

    expect(["conf", "conf/page", "own", "key"].map((name) => fs.statSync(at(DATA, name)).mode & 0o4)).toEqual(
      [4, 4, 0, 0],
    );
  });

  it("stops if git cannot say which files another clone would have", () => {
    expect(upload({ ".git": "gitdir: /gone", page: "1" })).toContain("cannot be read");
    expect(fs.existsSync(at(DATA))).toBe(false);
  });

  it("follows no link of a task, and reads no pipe", () => {
    upload({ "d/a": "1", "d/b": "1", file: "1", pipe: "1" });
    write("outside", { a: "1", b: "1" });
    execFileSync(
      "sh",
      ["-c", 'rm -r d file pipe; ln -s "$0" d; ln -s "$0/a" file; mkfifo pipe', at("outside")],
      { cwd: at(DATA) },
    );

    expect(
      upload({ "d/a": "2", "d/b": null, "d/c": "2", file: "2", pipe: "2" }).match(/conflict:/g),
    ).toHaveLength(4);
    expect(read("outside")).toEqual({ a: "1", b: "1" });
  });

  it("of a single file leaves it whole when it breaks off, and resumes", () => {
    const dump = randomBytes(3e6);
    upload({ "": "old" });

    expect(upload({ "": dump }, "head -c 2000000")).toContain("the upload broke off");
    expect(read(DATA)).toEqual({ "": "old" });
    expect((JSON.parse(ask("survey").stdout) as Part[])[0]?.offset).toBeGreaterThan(1e6);
    upload({});
    expect(fs.readFileSync(at(DATA)).equals(dump)).toBe(true);
  });

  it("finishes after a crash between the files and their record", () => {
    upload({ a: "1" });
    write("bin", {
      sync: `#!/bin/sh\nif grep -q 2 ${DATA}/a; then echo "#!/bin/sh" >"$0"; kill -9 $PPID; fi`,
    });
    expect(upload({ a: "2" })).not.toContain("changed");

    expect(upload({ a: "3" })).not.toContain("conflict");
    expect(read(DATA)).toEqual({ a: "3" });
  });

  it("is rolled back to the last version that ran, until the next deploy", () => {
    upload({ a: "1", "d/gone": "1", edited: "1" });
    ask("settle");
    upload({ a: "2", d: null, added: "2", edited: "2" });
    upload({ a: "3", d: "now a file" });
    write(DATA, { edited: "task" });

    expect(ask("undo", { run: "first" }).stderr).toContain("except for 1 that a task has changed");
    expect(read(DATA)).toEqual({ a: "1", "d/gone": "1", edited: "task" });
    expect(ask("survey", { run: "first" }).stderr).toContain("another service or job has failed");
    expect(ask("check", { run: "next" }).stdout).toBe('{"isOutdated":true}\n');
    expect(upload({})).not.toContain("uploading");
    ask("settle");
    ask("undo");
    expect(read(DATA)).toEqual({ a: "3", d: "now a file", added: "2", edited: "task" });
  });

  it("refuses files that do not fit, or have changed since the synth", () => {
    write("app", { a: "1" });
    synth({ path: "folders/app/huge", content: `file:${1e15}:0` });
    expect(ask("survey")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("the upload needs 1000000.1 GB"),
    });

    synth();
    write("app", { a: "2" });
    expect(ask("send", { input: ask("survey").stdout }).stderr).toContain(
      '"./app/a" has changed since the synth',
    );
    expect(read(DATA)).toEqual({});
  });

  it("reads the checkout in which it runs, or else the folder that the synth has read", () => {
    const send = () => ask("send", { input: ask("survey").stdout }).stderr;
    const edit = (change: object) =>
      fs.writeFileSync(
        at("manifest.json"),
        JSON.stringify({ ...JSON.parse(fs.readFileSync(at("manifest.json"), "utf8")), ...change }),
      );
    write("first-checkout", { a: "other" });
    write("app", { a: "1" });
    synth();
    edit({ source: at("first-checkout") });
    send();
    expect(read(DATA)).toEqual({ a: "1" });

    write("app", { b: "2" });
    synth();
    edit({ relativeSource: "../elsewhere/app" });
    send();
    expect(read(DATA)).toEqual({ a: "1", b: "2" });

    write("app", { c: "3" });
    synth();
    write("app", { c: null });
    expect(send()).toContain('"./app/c" existed at the synth, but is missing now');
  });

  it("writes nothing to a volume that still waits for its data", () => {
    write("volume", { filled: "" });

    expect(upload({ a: "1" })).toContain("waits for its data");
    expect(fs.readdirSync(at("volume"))).toEqual(["filled"]);
  });
});
