import * as fs from "node:fs";
import * as path from "node:path";
import { pipeline } from "node:stream/promises";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { mastersOf } from "../../../client/cluster/launcher";
import { outputOf, streamOn } from "../../../client/cluster/ssh/stream";
import { progress } from "../../../client/terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";

/**
 * Saves an image from a cluster's masters in a folder, in the form of `docker save`. The masters that get it check each layer's digest.
 *
 * @throws Error if no master has it, or the download fails
 */
export async function downloadImage(cluster: DeployedCluster, image: string, folder: string): Promise<void> {
  const responses = await mastersOf(cluster).each("locate-image", { image });
  const { host = "", result } = responses.find((one) => one.result) ?? {};
  if (!result) throw new Error(`no master that answers has ${path.basename(image)} any more`);
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
  const files = [...new Set(result.layers)];
  for (const [index, file] of files.entries()) {
    progress(`${path.basename(image)}: downloading layer ${index + 1} of ${files.length}`);
    const layer = outputOf(streamOn(cluster, host, `sudo cat ${shellWord(file)}`));
    await pipeline(layer, fs.createWriteStream(path.join(folder, `${index}`)));
  }
  const manifest = { Config: "configuration", Layers: result.layers.map((file) => `${files.indexOf(file)}`) };
  fs.writeFileSync(path.join(folder, manifest.Config), result.configuration);
  fs.writeFileSync(path.join(folder, "manifest.json"), JSON.stringify([manifest]));
}
