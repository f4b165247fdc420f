/** Asks a machine about its programs and their sources, with the script `inspect-artifacts`. A source may be open to machines alone. */
import * as fs from "node:fs";
import * as path from "node:path";
import type { ArtifactName, ArtifactRoutes } from "../../../lib/contracts/artifact-route";
import { shellWord } from "../../../lib/contracts/shell-word";
import { type Machine, outputOf } from "../ssh/machine";

/** An artifact on a machine. Each text is empty if it is unknown. */
export interface Installed {
  /** The route by which it came, as `node-status` shows it; empty if it is not installed. */
  readonly source: string;
  /** The URL of its package, a blank and its checksum; or its image with a digest. */
  readonly pin: string;
  /** A package's version, or the checksum of an image's files. */
  readonly identity: string;
  /** Why no signed source has worked. */
  readonly failures: string;
}

/** The system of a machine, and its programs. */
export interface Inventory {
  readonly codename: string;
  readonly artifacts: Readonly<Record<Exclude<ArtifactName, "node">, Installed>>;
}

/** A download that has failed. */
export interface Failed {
  readonly failure: string;
}

/** Downloads packages and their indexes, and keeps nothing. */
export interface PackageReader {
  /** The contents of those URLs that answer. */
  indexes(urls: readonly string[]): Promise<ReadonlyMap<string, Buffer>>;
  package(url: string): Promise<{ readonly version: string; readonly sha256: string } | Failed>;
}

/** The same for images. */
export interface ImageReader {
  /** The digest is empty on a machine of 0.6.0. */
  image(image: string): Promise<{ readonly digest: string; readonly identity: string } | Failed>;
}

export class Inspector implements PackageReader, ImageReader {
  constructor(private readonly machine: Machine) {}

  /** The machine's programs, after another try of the signed and pinned routes if its boot has left one out. Null in a rehearsal. */
  public async installed(routes: ArtifactRoutes): Promise<Inventory | null> {
    const found = await this.query<Inventory | null>("installed");
    const isComplete = Object.values(found?.artifacts ?? {}).every(({ source }) => source !== "");
    return isComplete ? found : this.query("retry", JSON.stringify(routes));
  }

  public async indexes(urls: readonly string[]): ReturnType<PackageReader["indexes"]> {
    const found = await this.query<Record<string, string>>("indexes", ...urls);
    return new Map(Object.entries(found).map(([url, text]) => [url, Buffer.from(text, "base64")]));
  }

  public package(url: string): ReturnType<PackageReader["package"]> {
    return this.query("package", url);
  }

  public image(image: string): ReturnType<ImageReader["image"]> {
    return this.query("image", image);
  }

  private async query<Result>(...args: string[]): Promise<Result> {
    const input = fs.readFileSync(path.join(__dirname, "../bin/inspect-artifacts"));
    const outcome = await this.machine.runWhenUp(`sudo bash -s -- ${args.map(shellWord).join(" ")}`, {
      input,
    });
    return JSON.parse(outputOf(outcome, "the look at Mesos and Weave")) as Result;
  }
}
