import { spawn, spawnSync } from "node:child_process";
import { text } from "node:stream/consumers";
import { isCutOff, type StoredBackup, tagsOfNext } from "../../../machines/protocol/backup-format";
import { progress } from "../../terminal/print";
import { feed, outputOf, type Stream, streamOf } from "../ssh/stream";
import type { DeployedCluster } from "../deployed-cluster";
import { type Identity, tagsOf } from "./backup-choice";
import type { DeployedVolume } from "./deployed-volumes";
import { type LockedVolume, unpack } from "./volume-data";

const PASSWORDS = ["RESTIC_PASSWORD", "RESTIC_PASSWORD_FILE", "RESTIC_PASSWORD_COMMAND"];

/** A restore must also work if an agent was lost while its scheduled backup had locked the repository. */
export const NO_LOCK = "--no-lock";

/** A backup as `restic snapshots --json` prints it; the parts that we read. */
export interface Backup extends StoredBackup {
  readonly short_id: string;
  /** The cluster. */
  readonly hostname: string;
  readonly paths: readonly string[];
}

/** The last line of `restic backup --json`; the parts that we read. */
interface Summary {
  readonly snapshot_id: string;
  readonly total_bytes_processed: number;
}

/** The names by which the backups of a volume are found. */
export type Named = Pick<DeployedVolume, "cluster" | "name">;

/** A repository from which backups can be restored. */
export interface Repository {
  /** Its name in messages, without any secret. */
  readonly title: string;
  /** Runs restic, and returns its output. */
  read(...args: string[]): Promise<string>;
  /** Runs restic, and unpacks its output beside the data of a volume. */
  unpack(cluster: DeployedCluster, volume: LockedVolume, ...args: string[]): Promise<void>;
}

/** A repository of restic, which runs on this computer. Each backup is one tar archive. */
export class Restic implements Repository {
  public readonly title: string = "the repository";

  /** @throws Error if restic or its password is missing */
  constructor(private readonly repository: string) {
    if (spawnSync("restic", ["version"]).error !== undefined) {
      throw new Error(
        "there is no restic on PATH; install it: https://restic.readthedocs.io/en/stable/020_installation.html",
      );
    }
    if (!PASSWORDS.some((name) => process.env[name])) {
      throw new Error(`restic needs the password of the repository; set one of ${PASSWORDS.join(", ")}`);
    }
  }

  /** Creates the repository if there is none. */
  public async prepare(): Promise<void> {
    try {
      await this.read("cat", "config");
    } catch (error) {
      // restic refuses to create one that exists, for example if the password is wrong
      await this.read("init").catch((other: Error) => {
        throw /already/.test(other.message) ? error : other;
      });
      progress(
        "created the repository; keep its password in a safe place, as no backup can be read without it",
      );
    }
  }

  /**
   * Stores a sealed archive, and returns the id of the backup.
   *
   * @param images from `imageTags`
   * @throws Error unless restic has stored all of it
   */
  public async store(
    { cluster, name }: Named,
    archive: AsyncIterable<Buffer>,
    identity: Identity,
    images: readonly string[] = [],
  ): Promise<string> {
    const options = ["--stdin", "--stdin-filename", `${name}.tar`, "--host", cluster, "--json", "--quiet"];
    const existing = await snapshotsIn(this, "--path", `/${name}.tar`);
    const tags = [...tagsOf(identity), ...tagsOfNext(existing, Date.now()), ...images];
    const printed = await feed(archive, this.start("backup", ...options, "--tag", tags.join()));
    const summary = JSON.parse(/\{.*"snapshot_id".*\}/.exec(printed)?.[0] ?? "{}") as Partial<Summary>;
    if (isCutOff({ tags, bytes: summary.total_bytes_processed ?? 0 }))
      throw new Error("restic has not stored the whole archive, so this backup does not count; try again");
    return summary.snapshot_id?.slice(0, 8) ?? "";
  }

  public unpack(cluster: DeployedCluster, volume: LockedVolume, ...args: string[]): Promise<void> {
    return unpack(cluster, volume, outputOf(this.start(...args)));
  }

  public read(...args: string[]): Promise<string> {
    return text(outputOf(this.start(...args)));
  }

  private start(...args: string[]): Stream {
    // not an argument, as its URL may contain a password
    const env = { ...process.env, RESTIC_REPOSITORY: this.repository };
    return streamOf(`restic ${args[0]}`, spawn("restic", args, { env }));
  }
}

/** The snapshots that match a filter of restic, without their sizes. */
export async function snapshotsIn(repository: Repository, ...filter: string[]): Promise<Backup[]> {
  return (JSON.parse(await repository.read("snapshots", NO_LOCK, "--json", ...filter)) ?? []) as Backup[];
}

/** The repository for a volume: the one that is given, or for a folder that in `RESTIC_REPOSITORY`. */
export function repositoryFor({ disk }: DeployedVolume, given?: string): string | undefined {
  return given ?? (disk === undefined ? process.env.RESTIC_REPOSITORY || undefined : undefined);
}
