/** One run of a scheduled backup. It stores the same archive as the command `backup`, and deletes the oldest that its job has made. */
import { openSync } from "node:fs";
import {
  IMAGE_TAGS_VARIABLE,
  isCutOff,
  SEALED,
  type StoredBackup,
  tagsOfNext,
} from "../../../protocol/backup-format";
import { repositoryFolder } from "../../../../lib/contracts/backup-job";
import { startIn } from "../../../../lib/contracts/container-spec";
import { parseJson } from "../../../runtime/model/definition";
import { nodeClock } from "../../../runtime/system/node-clock";
import type { Finished } from "../../../runtime/system/ports";
import { expired } from "../retention";
import { sendHeartbeat } from "./heartbeat";
import { type Job, requireCopyService, ROOT, RUN, useRole } from "./job";
import { noteFailedStream, refuseAnotherStream } from "./long-pause";
import { run } from "./programs";
import { Locked, outputOf, Restic } from "./restic";
import { copyOf, type VolumeCopy } from "./volume-copy";

/** How long another restic may keep this one from deleting old backups, in seconds. */
const FORGET_SEC = 300;

/** A stream into a folder of the agent stops before the disk is full, which would stop its services. */
const SPARE = { mib: 128, checkMs: 200 };

interface Snapshot extends StoredBackup {
  readonly id: string;
  readonly hostname: string;
}

interface Summary {
  readonly snapshot_id?: string;
  readonly total_bytes_processed?: number;
}

export class BackupRun {
  private readonly restic = new Restic();
  private readonly archive: string;
  /** The open lock file of this agent. Its backups run one at a time, so that it needs space for one copy only. */
  private lockDescriptor = -1;
  private copy?: VolumeCopy;
  /** When the last stream began, in milliseconds since 1970. */
  private streamedAt?: number;
  private isStored = false;

  constructor(private readonly job: Job) {
    this.archive = `/${job.volume}.tar`;
  }

  /** @throws Error if no whole backup was stored, or old ones were not deleted */
  public async run(): Promise<void> {
    requireCopyService();
    this.lockDescriptor = openSync(`${RUN}/lock`, "w");
    if (!(await this.flock("--nonblock"))) console.log("waiting for another backup on this agent");
    await this.flock();
    await useRole(startIn(process.env));
    await this.restic.prepare(this.job);
    // The time limit of the job ends this wait.
    const tags = await this.patiently(Infinity, () => this.store());
    this.isStored = true;
    await this.note("ok");
    await this.patiently(FORGET_SEC, () => this.forget(tags)).catch(({ message }: Error) => {
      throw new Error(
        `the backup is stored, but older ones were not deleted; the next run tries that again: ${message}`,
      );
    });
    await this.flock("--unlock");
    await sendHeartbeat();
  }

  /** Cleans up after a failure or a signal. */
  public async abort(): Promise<void> {
    if (!this.isStored && this.streamedAt !== undefined) noteFailedStream(this.job, this.streamedAt);
    await this.restic.end();
    if (!this.isStored) await this.note("failed");
  }

  /** @returns the tags that all backups of this job and this volume have. Those of an earlier volume of its name lack one */
  private async store(): Promise<string[]> {
    const { job, restic } = this;
    // It comes first, so that no task pauses for a repository that is locked.
    const order = tagsOfNext(await this.snapshots(), Date.now());
    const copy = this.copy ?? (await copyOf(job));
    if (copy.isStream) this.beginStream();
    else this.copy = copy;
    const own = [`scheduled:${job.name}`, `volume:${copy.id}`];
    const images = process.env[IMAGE_TAGS_VARIABLE]?.split(",") ?? [];
    const args = [
      ...["backup", "--json", "--quiet", "--stdin", "--stdin-filename", this.archive.slice(1)],
      ...["--host", job.cluster, "--tag", [...own, `origin:${copy.origin}`, ...order, ...images].join()],
    ];
    const { result, problem } = await copy.read((file) =>
      copy.isStream ? this.guardFreeSpace(restic.run(args, file)) : restic.run(args, file),
    );
    const { snapshot_id: id, total_bytes_processed: bytes = 0 } = summaryOf(result);
    const isWhole = problem === undefined && !isCutOff({ tags: [SEALED], bytes });
    if (id !== undefined && !isWhole) {
      // It does not count anyway, so a failure here does no harm.
      await restic.run(["forget", "--prune", id]);
      throw new Error(`the copy has broken off: ${problem ?? "it lacks its end"}`);
    }
    if (problem !== undefined) console.error(`the agent reports: ${problem}`);
    outputOf(result);
    if (id === undefined) throw new Error("restic has reported no backup");
    console.log(`stored the backup ${id.slice(0, 8)}, with ${(bytes / 2 ** 20).toFixed(1)} MiB`);
    copy.close();
    this.copy = undefined;
    return own;
  }

  private beginStream(): void {
    refuseAnotherStream(this.job);
    this.streamedAt = Date.now();
    console.log("the agent has no free space for a copy, so the volume's tasks pause for the whole transfer");
  }

  /** Waits for restic, and stops it if it is about to fill the disk of a repository on this agent. */
  private async guardFreeSpace(storing: Promise<Finished>): Promise<Finished> {
    const folder = repositoryFolder(process.env.RESTIC_REPOSITORY ?? "");
    if (folder === undefined) return storing;
    for (;;) {
      const ended = await Promise.race([storing, nodeClock.sleep(SPARE.checkMs / 1000)]);
      if (ended) return ended;
      const { stdout } = await run("df", ["--output=avail", "--block-size=1M", folder]);
      if (Number(stdout.split("\n")[1]) < SPARE.mib) break;
    }
    this.restic.interrupt();
    const ended = await storing;
    if (ended.code === 0) return ended;
    await this.restic.run(["prune"]);
    throw new Error(
      `the repository would fill the disk of ${folder}; choose a 'repository' on another machine`,
    );
  }

  private async forget(tags: readonly string[]): Promise<void> {
    const { job, restic, archive } = this;
    const filter = ["--host", job.cluster, "--tag", tags.join()];
    // Before 0.17, only this command prints sizes.
    const printed = await restic.read(["find", "--json", "--path", archive, ...filter, "--", archive]);
    const found = JSON.parse(printed) as { snapshot: string; matches: { size?: number }[] }[];
    const sizes = new Map(found.map(({ snapshot, matches }) => [snapshot, matches[0]?.size ?? 0]));
    const own = (await this.snapshots(...filter)).map((one) => ({ ...one, bytes: sizes.get(one.id) }));
    const ids = expired(own, job.keep, Date.now()).map(({ id }) => id);
    if (ids.length === 0) return;
    await restic.read(["forget", "--prune", ...ids]);
    console.log(`deleted ${ids.map((id) => id.slice(0, 8)).join(", ")}`);
  }

  private async snapshots(...filter: string[]): Promise<Snapshot[]> {
    const printed = await this.restic.read(["snapshots", "--json", "--path", this.archive, ...filter]);
    return (JSON.parse(printed) as Snapshot[] | null) ?? [];
  }

  /** Repeats some work while another restic has locked the repository. */
  private async patiently<T>(seconds: number, work: () => Promise<T>): Promise<T> {
    const deadline = process.uptime() + seconds;
    for (let round = 0; ; round++) {
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof Locked) || process.uptime() >= deadline) throw error;
        if (round === 0) console.log(`waiting for another restic: ${error.message.split("\n")[0]}`);
      }
      // Without a copy, this run need not hold up the others of its agent.
      if (this.copy === undefined) await this.flock("--unlock");
      await nodeClock.sleep(Math.min(round, 5) * (1 + 2 * Math.random()));
      await this.flock();
      await this.restic.removeStaleLocks();
    }
  }

  private async flock(...options: string[]): Promise<boolean> {
    return (await run("flock", [...options, "0"], this.lockDescriptor)).code === 0;
  }

  private async note(result: "ok" | "failed"): Promise<void> {
    const { code, stderr } = await run(`${ROOT}/bin/volumes`, ["note-backup", this.job.volume, result]);
    if (code !== 0) console.error(`warning: status will not show this run: ${stderr.trim()}`);
  }
}

function summaryOf({ stdout }: Finished): Summary {
  const lines = stdout.split("\n").map((line) => parseJson<Summary>(line));
  return lines.find((line) => line?.snapshot_id) ?? {};
}
