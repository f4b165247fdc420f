import { spawn, spawnSync } from "node:child_process";
import { text } from "node:stream/consumers";
import { progress } from "../../terminal/print";
import { feed, outputOf, type Stream, streamOf } from "../ssh/stream";
import type { DeployedVolume } from "./deployed-volumes";

const PASSWORDS = ["RESTIC_PASSWORD", "RESTIC_PASSWORD_FILE", "RESTIC_PASSWORD_COMMAND"];

/** A restore must also work if an agent was lost while its scheduled backup had locked the repository. */
const NO_LOCK = "--no-lock";

/** A backup as `restic snapshots --json` prints it; the parts that we read. */
export interface Backup {
  readonly short_id: string;
  readonly time: string;
  /** The cluster. */
  readonly hostname: string;
  readonly paths: readonly string[];
}

type Named = Pick<DeployedVolume, "cluster" | "name">;

/** A repository of restic, which runs on this computer. Each backup is one tar archive. */
export class Restic {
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

  /** Stores an archive, and returns the id of the backup. Nothing is stored if the archive breaks off. */
  public async store({ cluster, name }: Named, archive: AsyncIterable<Buffer>): Promise<string> {
    const options = ["--stdin", "--stdin-filename", `${name}.tar`, "--host", cluster, "--json", "--quiet"];
    const printed = await feed(archive, this.start("backup", ...options));
    return /"snapshot_id":"(\w{8})/.exec(printed)?.[1] ?? "";
  }

  /**
   * Finds a backup of any volume by its id, or else the newest of this volume.
   *
   * @throws Error if there is none
   */
  public async find({ cluster, name }: Named, named?: string): Promise<Backup> {
    // for restic, that is the newest of any volume
    const id = named === "latest" ? undefined : named;
    const which = id === undefined ? ["--host", cluster, "--path", `/${name}.tar`] : ["--", id];
    const found = (JSON.parse(await this.read("snapshots", NO_LOCK, "--json", ...which)) ?? []) as Backup[];
    const [newest] = found.sort((one, other) => Date.parse(other.time) - Date.parse(one.time));
    if (newest?.paths.length === 1 && newest.paths[0]?.endsWith(".tar")) return newest;
    const wanted =
      id === undefined
        ? `of ${name} in the cluster ${cluster}`
        : `of a volume with the id ${JSON.stringify(id)}`;
    throw new Error(
      `the repository has no backup ${wanted}; to see those that it has, run restic snapshots with it`,
    );
  }

  /** The archive in a backup. */
  public load({ short_id: id, paths }: Backup): AsyncIterable<Buffer> {
    return outputOf(this.start("dump", NO_LOCK, id, ...paths));
  }

  private read(...args: string[]): Promise<string> {
    return text(outputOf(this.start(...args)));
  }

  private start(...args: string[]): Stream {
    // not an argument, as its URL may contain a password
    const env = { ...process.env, RESTIC_REPOSITORY: this.repository };
    return streamOf(`restic ${args[0]}`, spawn("restic", args, { env }));
  }
}

/** The repository for a volume: the one that is given, or for a folder that in `RESTIC_REPOSITORY`. */
export function repositoryFor({ disk }: DeployedVolume, given?: string): string | undefined {
  return given ?? (disk === undefined ? process.env.RESTIC_REPOSITORY || undefined : undefined);
}
