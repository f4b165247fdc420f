import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { TerraformStack, Testing } from "cdktf";

import { HostCluster, MesosJob, MesosTask } from "../../lib";
import { cachedDigests } from "../../lib/task/volumes/uploads/digest-cache";
import { listSource } from "../../lib/task/volumes/uploads/source-files";
import { VolumeUpload } from "../../lib/task/volumes/uploads/volume-upload";
import { sha256 } from "../../lib/contracts/hash";
import { testStack } from "../support/stacks";

const home = fs.mkdtempSync(join(tmpdir(), "volume-upload-"));
const source = join(home, "app");
afterAll(() => fs.rmSync(home, { recursive: true }));

type Resources = Record<string, { depends_on: string[]; triggers: Record<string, string> }>;

function declare(files: Record<string, string>) {
  for (const [path, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(source, path)), { recursive: true });
    fs.writeFileSync(join(source, path), text);
  }
  const stack = testStack();
  const cluster = new HostCluster(stack, "Mesos", {
    clusterName: "home",
    masters: [{ host: "192.0.2.1" }],
    agents: [{ host: "192.0.2.2" }],
    ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
  });
  const volume = cluster.addVolume("data");
  const { props } = new VolumeUpload(stack, "Upload", {
    volume,
    source,
    subPath: "app",
    name: "./app",
    isWritable: true,
  });
  const mounting = (subPath: string) => ({
    cluster,
    image: "app:1",
    volumes: [{ volume, subPath, path: "/srv" }],
  });
  new MesosTask(stack, "Proxy", { ...mounting("app/static"), taskName: "proxy" });
  new MesosTask(stack, "Other", { ...mounting("app-2"), taskName: "other" });
  new MesosJob(stack, "Migrate", { ...mounting("app"), jobName: "migrate" });
  return { stack, props };
}

function synth(files: Record<string, string>): Resources {
  const text = Testing.synth(declare(files).stack).replace(/_[0-9A-F]{8}\b/g, "");
  return (JSON.parse(text) as { resource: { null_resource: Resources } }).resource.null_resource;
}

describe("an upload into a volume", () => {
  it("comes before the tasks that mount it, and updates only those whose files change", () => {
    const before = synth({
      "settings.py": "canary",
      "static/a.css": "1",
      "static/index": "SQLite format 3\0",
    });
    const after = synth({
      "settings.py": "other",
      "static/index": "SQLite format 3\0 more",
      "static/index-wal": "",
    });
    const ids = Object.keys(after);

    expect(ids.filter((id) => after[id]?.depends_on?.includes("null_resource.Upload"))).toEqual([
      "Migrate",
      "Proxy",
    ]);
    expect(after.Upload_Settled?.depends_on).toEqual(["null_resource.Proxy", "null_resource.Migrate_Run"]);
    expect(
      ids.filter((id) => JSON.stringify(before[id]?.triggers) !== JSON.stringify(after[id]?.triggers)),
    ).toEqual(["Migrate_Version", "Upload", "Upload_Settled"]);
    expect(JSON.stringify(before)).not.toMatch(
      new RegExp(`canary|${sha256("canary").slice(0, 8)}|${source}`),
    );
  });

  it("is refused for a path that has one, and for a volume of another stack", () => {
    const { stack, props } = declare({});

    expect(() => new VolumeUpload(stack, "Again", props)).toThrow(`'volume' must get "app" from one source`);
    expect(() => new VolumeUpload(new TerraformStack(stack.node.root, "other"), "Upload", props)).toThrow(
      `'volume' must belong to this stack to get the files of "./app"`,
    );
  });

  it("reads a file again only if it has changed", () => {
    const dump = join(home, "dump.sql");
    fs.writeFileSync(dump, "1");
    const { entries } = listSource(dump);
    const sumAt = (changedAt: number) =>
      cachedDigests(
        dump,
        entries.map((one) => ({ ...one, changedAt })),
        join(home, "cache"),
      ).get("")?.sum;
    sumAt(1);
    fs.writeFileSync(dump, "2");

    expect([sumAt(1), sumAt(2)]).toEqual([`1:${sha256("1")}`, `1:${sha256("2")}`]);
  });
});
