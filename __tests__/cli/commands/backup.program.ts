import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { streamOf } from "../../../client/cluster/ssh/stream";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { startVolumeData } from "../../../client/cluster/volumes/volume-data";
import { noteBackup } from "../../../client/cluster/volumes/volume-states";
import { archiveOf, command } from "../../../cli/commands/backup";
import { eventually, Sandbox, shipped } from "../../rootfs/sandbox";

jest.mock("../../../client/cluster/volumes/volume-data");
jest.mock("../../../client/cluster/chosen-cluster", () => ({
  cluster: () => ({ volumes: [{ name: "db" }] }),
}));
jest.mock("../../../client/cluster/volumes/volume-states");
jest.mock("../../../client/terminal/print");

it("records a failure only if the backup had a destination", async () => {
  for (const name of Object.keys(process.env)) if (name.startsWith("RESTIC_")) process.env[name] = "";
  const run = (...words: string[]) => command.parseAsync(words, { from: "user" });

  await expect(run()).rejects.toThrow("the backup of db failed");
  expect(noteBackup).not.toHaveBeenCalled();

  await expect(run("--to", "without-a-password")).rejects.toThrow("the backup of db failed");
  expect(noteBackup).toHaveBeenCalledWith(expect.anything(), { name: "db" }, "failed");
});

/** A task that mounts a part of the volume, and has overwritten its environment as PostgreSQL does. */
const TASK = "mount --bind disk/a/data/db mounted; echo $$; exec env -i cat";

(process.getuid?.() === 0 ? describe : describe.skip)("a backup without Mesos", () => {
  let box: Sandbox;
  let executor: ChildProcess;
  let task: string;
  afterEach(() => {
    process.kill(-Number(executor.pid), "SIGKILL");
    box.remove();
  });

  /** Starts the task with a volume on a disk of its own, which also has the temporary files. */
  async function start(options: string, fill: string): Promise<void> {
    box = new Sandbox();
    const script = box.write(
      "volume-data",
      readFileSync(shipped("machines/scripts/backups/bin/volume-data"), "utf8"),
    );
    box.relocate("volume-data", "/opt/cdktf-mesos");
    box.write("opt/cdktf-mesos/bin/volumes", "#!/bin/sh\necho a ok", 0o755);
    box.write("opt/cdktf-mesos/lib/node.sh", "node_settings() { NODE_ADDRESS=agent; }");
    box.write("opt/cdktf-mesos/lib/services.sh", "mesos_get() { return 7; }");
    const line = `mkdir disk mounted; mount -t tmpfs -o ${options} tmpfs disk; mkdir -p disk/a/data/db
      seq 900000 >disk/a/data/db/rows; ${fill} || true; unshare --mount sh -ec '${TASK}'; exit`;
    const env = { ...process.env, MESOS_EXECUTOR_ID: `full-${process.pid}` };
    const child = (executor = spawn("unshare", ["--mount", "bash", "-ec", line], {
      cwd: box.directory,
      env,
      detached: true,
    }));
    task = String(await once(child.stdout, "data")).trim();
    const inside = [`--mount=/proc/${child.pid}/ns/mnt`, "env", `TMPDIR=${box.path("disk")}`, "bash", script];
    jest
      .mocked(startVolumeData)
      .mockImplementation((_, host, ...args) => streamOf(host, spawn("nsenter", [...inside, ...args])));
  }

  const read = (direct?: boolean) =>
    archiveOf(
      { masters: [], agents: [] } as unknown as DeployedCluster,
      { folder: box.path("disk/a"), resource: "volume-a" } as DeployedVolume,
      direct,
    );
  const isPaused = () => /^State:\tT/m.test(readFileSync(`/proc/${task}/status`, "utf8"));

  it.each([
    ["bytes", "size=8m", "cat /dev/zero >disk/fill"],
    ["inodes", "size=1g,nr_inodes=20", "touch disk/{1..20}"],
  ])("pauses the task, and gets all data from a disk without free %s", async (_, options, fill) => {
    await start(options, fill);
    const archive = read();
    const first = await archive.next();
    expect(isPaused()).toBe(true);
    const input = Buffer.concat([first.value as Buffer, await buffer(archive)]);

    expect(String(execFileSync("sh", ["-c", "tar -xO ./db/rows | wc -l"], { input }))).toBe("900000\n");
    expect(isPaused()).toBe(false);
  });

  it("pauses for long only on request if the disk is not full, and resumes the task if the reader leaves", async () => {
    await start("size=266m", "true");
    await expect(buffer(read())).rejects.toThrow("add --direct");
    const archive = read(true);
    await archive.next();
    expect(isPaused()).toBe(true);

    await archive.return(undefined);

    await eventually(() => !isPaused());
  });

  it("fails if another process writes during the transfer", async () => {
    await start("size=8m", "true");
    const archive = read();
    await archive.next();
    execFileSync("touch", [`/proc/${task}/root${box.path("mounted/new")}`]);

    await expect(buffer(archive)).rejects.toThrow("has written to a during the copy");
    expect(isPaused()).toBe(false);
  });
});
