/** The shop's part in the command `move-data`. */
import * as fs from "node:fs";
import * as path from "node:path";
import type { DeployedProject } from "../cluster-client/deployed-cluster";
import { readCdktfJson } from "../stacks/cdktf-json";
import { readStack, stackFolder } from "../stacks/stack-files";
import { synthesize } from "../stacks/synthesize";
import { progress } from "../terminal/print";

/** Images of Sock Shop that keep no data. */
export const STATELESS_IMAGES =
  /(^|\/)weaveworksdemos\/(carts|catalogue|front-end|orders|payment|queue-master|shipping|user)[:@]/;

/**
 * Switches on the volumes of the shop's databases, if the project is the demo shop and they have none.
 *
 * @param declared the tasks that have volumes
 * @throws Error if the synth fails with them
 */
export function switchOnVolumes(
  { folder, stack }: DeployedProject,
  declared: readonly { readonly name: string }[],
): void {
  const isApp = readStack(stackFolder(folder, stack)).variable?.shop_volumes !== undefined;
  // The monitoring has a volume also in a shop without any.
  if (!isApp || declared.some(({ name }) => name !== "monitoring")) return;
  progress('setting "shopVolumes" in cdktf.json, and synthesizing');
  const settings = readCdktfJson(folder);
  settings.context = { ...settings.context, shopVolumes: true };
  const file = path.join(folder, "cdktf.json");
  const before = fs.readFileSync(file);
  fs.writeFileSync(file, `${JSON.stringify(settings, undefined, 2)}\n`);
  try {
    synthesize(folder);
  } catch (error) {
    fs.writeFileSync(file, before);
    throw new Error(`cdktf.json stays as it was, because ${(error as Error).message}`, { cause: error });
  }
}
