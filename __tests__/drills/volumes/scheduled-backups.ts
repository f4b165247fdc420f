import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { LabMachine } from "../../../simulation/lab";
import { forwardPort } from "../../../simulation/project/forward-port";
import type { Backup } from "../../../client/cluster/volumes/restic";
import { mustSucceed } from "../lab-cluster";
import { DATABASE, KEEP, PASSWORD } from "./declared";
import type { VolumeStack } from "./volume-stack";

const PORT = 8000;

/** How long the next backup may take to appear while its agent runs. That includes the wait for the backup of the folder. */
const NEXT_SEC = 180;

/**
 * Backs up the database every minute, to a repository on a master, and renews its machine meanwhile. Then restores
 * the last backup.
 *
 * @throws Error when backups stop, too many are kept, or the last one lacks a row
 */
export async function backUpEveryMinute(stack: VolumeStack): Promise<void> {
  const master = stack.cluster.masters[0] as LabMachine;
  const server = readFileSync(join(__dirname, "restic-server.js"), "utf8");
  await mustSucceed(master, "systemd-run", "--unit=restic-server", "node", "--eval", server, String(PORT));
  const forwarder = await forwardPort(() => master.connect(PORT).catch(() => undefined));
  try {
    const repository = new Repository(`rest:${forwarder.url}/`);
    await stack.cluster.whileTasksGoOn(() =>
      stack.deploy({ repository: `rest:http://${master.address}:${PORT}/` }),
    );
    await repository.next();
    await repository.next();
    await stack.renew();
    // Runs never overlap, so the last of the next backups begins after this row. By then, two old ones are due for deletion.
    const before = stack.client.last;
    for (let count = 0; count < KEEP; count++) await repository.next();
    // A backup after the client's last row would make the restore change nothing.
    const ended = await stack.cluster.endedBy(() => stack.deploy({ repository: undefined }));
    expect(ended.map(({ id }) => id).filter((id) => !id.startsWith("backup-"))).toEqual([]);
    await restoreLast(stack, repository, before);
    // A run may have been ended before it has deleted the oldest one.
    const { length } = await repository.backups();
    if (length !== KEEP && length !== KEEP + 1)
      throw new Error(`${KEEP} backups must be kept, got ${length}`);
    stack.print(`${length} backups of the database are kept`);
  } finally {
    forwarder.close();
    await master.run(["systemctl", "stop", "restic-server"]);
  }
}

/** @param before number of a row that was acknowledged before the last backup began */
async function restoreLast(stack: VolumeStack, { address }: Repository, before: number): Promise<void> {
  const { client } = stack;
  await client.check();
  await client.stop();
  await stack.sockShop("restore", DATABASE, "--from", address);
  const newest = (await client.rows()).reduce((one, other) => Math.max(one, other), 0);
  if (newest < before || newest >= client.last) {
    throw new Error(`the restored rows must end from ${before} to before ${client.last}, got ${newest}`);
  }
  stack.print(`the last backup ends with row ${newest} of ${client.last}`);
  client.forgetAfter(newest);
  client.start();
}

/** The backups of the database, as this computer sees them. */
class Repository {
  /** Times of all that were seen, also of those that are deleted by now. */
  private readonly seen = new Set<string>();

  constructor(public readonly address: string) {}

  /** The backups that it has now. */
  public async backups(): Promise<Backup[]> {
    const env = { ...process.env, RESTIC_REPOSITORY: this.address, RESTIC_PASSWORD: PASSWORD };
    const args = ["snapshots", "--no-lock", "--no-cache", "--json", "--path", `/${DATABASE}.tar`];
    const { stdout } = await promisify(execFile)("restic", args, { env });
    return (JSON.parse(stdout) ?? []) as Backup[];
  }

  /** Waits for one that was not seen yet. */
  public async next(): Promise<void> {
    const { size } = this.seen;
    const deadline = Date.now() + NEXT_SEC * 1000;
    while (this.seen.size === size) {
      if (Date.now() > deadline) throw new Error(`another backup must be stored, got none after ${size}`);
      await sleep(10_000);
      // The first run creates the repository.
      for (const { time } of await this.backups().catch(() => [])) this.seen.add(time);
    }
  }
}
