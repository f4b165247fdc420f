import { gzipSync } from "node:zlib";
import type { Command } from "../../../machines/launcher/commands/command";
import { COMMANDS } from "../../../machines/launcher/commands";
import { withFiles } from "../../../machines/launcher/model/task-files";
import { shortHash } from "../../../lib/contracts/short-hash";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { sha256 } from "../../../lib/contracts/hash";
import { jobSettings } from "../support/mesos-state";
import { FIRST, Master, SECOND, SILENT, THIRD, uploaded, UPLOADS } from "./master";

const base64 = (bytes: string | Buffer) => Buffer.from(bytes).toString("base64");
const archiveOf = (content: string) => base64(gzipSync(content));
const hashOf = (content: string) => shortHash(sha256(content), "web");
const stored = (on: Master) => on.files.list(`${on.paths.root}/files/web`);
const hashes = (...contents: string[]) => contents.map(hashOf).sort();

function definition(content: string, more: Partial<TaskSpec> = {}): string {
  return uploaded("1", { container: { archive: hashOf(content) }, ...more });
}

function deploy(on: Master, generation: string, content: string, more?: Partial<TaskSpec>) {
  on.files.put(`${UPLOADS}/web.files`, archiveOf(content));
  return on.deploy(generation, definition(content, more), 2);
}

function runFirst(): void {
  const taskOf = (replica: string) => ({
    id: `${replica}-${FIRST}`,
    hash: sha256(definition("one")),
  });
  master.runs(taskOf("web-1"), taskOf("web-2"));
}

let master: Master;
beforeEach(() => void (master = new Master()));

describe("the files of a task", () => {
  it("are stored once for all replicas, until the service is removed", async () => {
    expect(await deploy(master, FIRST, "one")).toEqual(SILENT);
    expect(master.filesWith(archiveOf("one"))).toEqual([`${master.paths.root}/files/web/${hashOf("one")}`]);

    await master.command("stop-service", ["web"]);
    expect(master.filesWith(archiveOf("one"))).toEqual([]);
  });

  it.each([undefined, "damaged", archiveOf("another deploy's")])(
    "must be the declared ones: %#",
    async (upload) => {
      if (upload !== undefined) master.files.put(`${UPLOADS}/web.files`, upload);

      expect(await master.deploy(FIRST, definition("one"))).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("web: the uploaded files are missing or damaged; deploy again"),
      });
      expect(master.names()).toEqual([]);
    },
  );

  it("stay as long as their version may start again", async () => {
    await deploy(master, FIRST, "one");
    runFirst();
    await deploy(master, SECOND, "two");
    await deploy(master, THIRD, "three");

    expect(stored(master)).toEqual(hashes("one", "three"));
  });

  it("return in a roll-back, also to a master that has never had them", async () => {
    await deploy(master, FIRST, "one");
    runFirst();
    const fresh = new Master();
    for (const one of [master, fresh]) await deploy(one, SECOND, "two");
    const { stdout } = await master.command("previous-version", ["web", SECOND]);

    for (const one of [master, fresh]) {
      expect(await one.command("roll-back", ["web", SECOND], stdout)).toEqual(SILENT);
      expect(stored(one)).toEqual(hashes("one"));
    }
  });

  it("go to Mesos only as data, with their secrets and Terraform values", async () => {
    master.files.put(`${UPLOADS}/web.secrets`, JSON.stringify({ "file 2": base64("a\0b") }));
    await deploy(master, FIRST, "one", {
      environment: { "file 1": "é" },
      secrets: { "file 2": { from: "upload" } },
    });

    const {
      command,
      container_spec: spec,
      data,
    } = withFiles(master, "web", JSON.parse(master.read(`web-1-${FIRST}.json`)));

    const archive = gzipSync("one");
    expect(command.environment?.variables).toEqual([]);
    expect(spec?.data).toMatchObject({
      archiveBytes: archive.length,
      files: [
        { name: "1", bytes: 2 },
        { name: "2", bytes: 3 },
      ],
    });
    expect(data).toBe(
      base64(Buffer.concat([Buffer.from(spec?.data?.mark ?? ""), archive, Buffer.from("éa\0b")])),
    );
  });

  it("of a job are kept for its last two definitions, until it is removed", async () => {
    const run = (name: string, ...args: string[]) => master.run(name, COMMANDS[name] as Command, args);
    for (const content of ["one", "two", "three"]) {
      master.files.put(`${UPLOADS}/web.files`, archiveOf(content));
      master.files.put(`${UPLOADS}/web.json`, definition(content, { job: jobSettings() }));
      await run("install-job", "web", `${UPLOADS}/web.json`, FIRST);
    }
    expect(stored(master)).toEqual(hashes("two", "three"));

    await run("remove-job", "web");
    expect(stored(master)).toEqual([]);
  });
});
