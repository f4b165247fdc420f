import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { type CompleteTask } from "../../lib/task/properties/task-rules";
import { inspectCompose } from "../../lib/compose/inspection";
import { readApplication } from "../../lib/compose/application-files";
import { Findings } from "../../lib/compose/reading/findings";
import { plain } from "../../lib/compose/reading/tree";
import { declare, web } from "./application";
import { withKnownImages } from "./known-images";
import { type Files, writeProject } from "./projects";

const PASSWORD = web("environment: { PASSWORD: '${DB_PASSWORD:-default}' }");
const OPTIONAL = web("env_file: [{ path: web.env, required: false }]");
const SECRET = web("secrets: [key]", "secrets: { key: { file: key.txt } }");

const writers: ChildProcess[] = [];
afterEach(() => writers.splice(0).forEach((writer) => writer.kill()));

/** Makes a named pipe that gives a text once. */
function serve(file: string, text: string): void {
  execFileSync("mkfifo", [file]);
  writers.push(spawn("sh", ["-c", 'printf %s "$2" >"$1"', "sh", file, text], { stdio: "ignore" }));
}

function project(yaml: string, files: Files = {}): string {
  return writeProject({ "compose.yaml": yaml, ...files });
}

function variablesOf(folder: string): unknown {
  const read = readApplication({ files: [folder] }, new Findings(), {});
  return (plain(read?.tree) as { services: { web: { environment: unknown } } }).services.web.environment;
}

function refusalsOf(folder: string): string {
  const props = { files: [folder], applicationName: "blog" };
  return withKnownImages(() => inspectCompose(props, join(folder, "../out"))).findings.refused.join("\n");
}

describe("a named pipe", () => {
  it("is read as .env, also a second time if its writer serves it only once", () => {
    const folder = project(PASSWORD);
    serve(join(folder, ".env"), "DB_PASSWORD=from-the-vault\n");

    expect(variablesOf(folder)).toEqual({ PASSWORD: "from-the-vault" });
    expect(variablesOf(folder)).toEqual({ PASSWORD: "from-the-vault" });
  });

  it("is read as an optional env_file", () => {
    const folder = project(OPTIONAL);
    serve(join(folder, "web.env"), "A=1");

    expect(variablesOf(folder)).toEqual({ A: "1" });
  });

  it("is read as the file of a secret", () => {
    const folder = project(SECRET);
    serve(join(folder, "key.txt"), "key");

    expect(refusalsOf(folder)).toBe("");
  });

  it.each(["./.env:/app/.env:ro", "./.env:/app/.env", ".:/app:ro", ".:/app"])(
    "reaches the container through the mount %s",
    (mount) => {
      const folder = project(web(`volumes: ["${mount}"]`));
      serve(join(folder, ".env"), "A=from-the-vault");

      const { archive } = declare("", {}, { files: [folder] }).spec("web") as CompleteTask;

      expect(gunzipSync(archive?.gzipped ?? Buffer.of()).toString()).toContain("A=from-the-vault");
    },
  );

  it("is refused if it gives nothing, as a locked vault does", () => {
    const folder = project(PASSWORD);
    serve(join(folder, ".env"), "");

    expect(refusalsOf(folder)).toMatch(/\.env" is a pipe that gave nothing; .*unlock/);
  });

  it("is refused if it never ends", () => {
    const folder = project(PASSWORD);
    execFileSync("mkfifo", [join(folder, ".env")]);
    writers.push(spawn("sh", ["-c", "exec yes >.env"], { cwd: folder, stdio: "ignore" }));

    expect(refusalsOf(folder)).toContain('.env" must have at most 256 KiB');
  });
});

it.each([
  [".env", PASSWORD],
  ["web.env", OPTIONAL],
  ["key.txt", SECRET],
  ["compose.override.yaml", PASSWORD],
])("%s is refused if it is a link to a drive that is not mounted", (name, yaml) => {
  const folder = project(yaml);
  fs.symlinkSync("/no-such-drive/file", join(folder, name));

  expect(refusalsOf(folder)).toContain(`${name}" is a link to "/no-such-drive/file", which is missing`);
});

it("a folder named .env, as for Python's packages, has no variables", () => {
  expect(variablesOf(project(PASSWORD, { ".env/pyvenv.cfg": "" }))).toEqual({ PASSWORD: "default" });
});
