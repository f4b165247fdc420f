/** Runs the uploads of a synthesized stack outside of a deploy. `machines/agent/uploads/request.ts` describes the requests. */
import { spawn } from "node:child_process";
import * as path from "node:path";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { exists } from "../../../lib/contracts/existence";
import {
  readManifest,
  type UploadCheck,
  type UploadManifest,
  type UploadPreview,
} from "../../../lib/contracts/upload-format";
import { metadataOf, type Template } from "../../stacks/template";
import { COMMAND, progress, warn } from "../../terminal/print";
import { printable } from "../../terminal/text";
import type { DeployedCluster } from "../deployed-cluster";
import { feed, outputOf, streamOf, streamOn } from "../ssh/stream";
import type { DeployedVolume } from "./deployed-volumes";

/** An upload of `lib/task/volumes/uploads/volume-upload.ts`. */
export interface DeclaredUpload {
  /** Address of the resource that uploads it. */
  readonly address: string;
  /** The folder with its manifest and its program, as the configuration names it. */
  readonly asset: string;
  /** Absolute path of that folder. */
  readonly directory: string;
  readonly manifest: UploadManifest;
}

/** The uploads of the stack in a folder. */
export function declaredUploads(template: Template, folder: string): DeclaredUpload[] {
  return [...metadataOf(template)].flatMap(([address, { uploadFolder: asset }]) => {
    if (asset === undefined) return [];
    const directory = path.resolve(folder, asset);
    if (!exists(path.join(directory, "manifest.json"))) return [];
    return { address, asset, directory, manifest: readManifest(directory) };
  });
}

/** The connection between an upload's program and its agent. */
export class UploadSession {
  /** @param overwrite paths in the volume in which this computer wins conflicts */
  constructor(
    private readonly cluster: DeployedCluster,
    private readonly host: string,
    private readonly directory: string,
    private readonly overwrite: readonly string[] = [],
  ) {}

  /** Asks what an upload would do. It changes nothing. */
  public async preview(): Promise<UploadPreview> {
    return JSON.parse(await this.request("preview")) as UploadPreview;
  }

  /** Uploads what the agent lacks, and prints its messages as they come. */
  public async upload(): Promise<void> {
    const parts = await this.request("survey");
    const agent = streamOn(this.cluster, this.host, `${await this.receiver()} 2>&1`);
    createInterface({ input: Readable.from(agent.output) })
      .on("line", (line) => progress(printable(line)))
      // `feed` reports a failure.
      .on("error", () => undefined);
    await feed(this.run("send", parts), { ...agent, output: Readable.from([]) });
  }

  /** Sends a request without files, and returns the response. */
  public async request(verb: "preview" | "survey" | "check" | "settle"): Promise<string> {
    const agent = streamOn(this.cluster, this.host, await this.receiver());
    return (await feed(this.run(verb), agent)).trim();
  }

  private async receiver(): Promise<string> {
    return (await text(this.run("command"))).trim();
  }

  private run(verb: string, input?: string): AsyncGenerator<Buffer> {
    const program = path.join(this.directory, "upload.cjs");
    const sender = streamOf("upload", spawn(process.execPath, [program, verb, ...this.overwrite]));
    if (input !== undefined) sender.input.write(input);
    return outputOf(sender);
  }
}

/**
 * Gives a restored or emptied volume the files of the last deploy, which its tasks expect. A failed upload sets the exit code, and does
 * not throw, because the tasks must start again.
 */
export async function repeatUploads(
  cluster: DeployedCluster,
  { name, host, uploads = [] }: DeployedVolume,
): Promise<void> {
  for (const directory of uploads) {
    const report = (why: string) =>
      warn(`${name} may lack files of the last deploy: ${why}; see: npx ${COMMAND} diff`);
    if (!exists(directory)) {
      report("the last synth has other files than the last deploy");
      continue;
    }
    try {
      const session = new UploadSession(cluster, host, directory);
      if (!(JSON.parse(await session.request("check")) as UploadCheck).isOutdated) continue;
      await session.upload();
      await session.request("settle");
    } catch (error) {
      report((error as Error).message);
      process.exitCode = 1;
    }
  }
}
