/** Serves files at `/assets` of the Mesos master on this host, which agents can reach in every setup. It asks for no password there. */
import { dirname } from "node:path";
import { MESOS_MASTER_PORT } from "../../../lib/contracts/ports";
import { parseJson } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import { withNamedLock } from "./command";

/** A deploy runs several commands at once. One could overwrite another's entry in the list, or remove the folder that it has just made. */
const LOCK = "assets";

/** Lists the links in the folder of the web UI, and the folders that were made for them, the deepest first: a package may lack the web UI. */
const listOf = ({ paths }: Host): string => `${paths.root}/etc/assets`;

function madeOn(host: Host): string[] {
  return (host.files.read(listOf(host)) ?? "").split("\n").filter((path) => path !== "");
}

const isLinkOf = (name: string) => (path: string) => path.endsWith(`/assets/${name}`);

/** Serves a file or a folder. The result is false if the master does not answer, or the link cannot be made. */
export async function linkAsset(host: Host, name: string, path: string): Promise<boolean> {
  if (madeOn(host).some((one) => isLinkOf(name)(one) && host.files.exists(one))) return true;
  const response = await host.mesos.read(`${host.address}:${MESOS_MASTER_PORT}`, "/flags");
  const webUi = parseJson<{ flags?: { webui_dir?: string } }>(response)?.flags?.webui_dir ?? "";
  if (!/^\/./.test(webUi)) return false;
  return withNamedLock(host, LOCK, () => addLink(host, `${webUi}/assets`, name, path));
}

async function addLink(host: Host, assets: string, name: string, path: string): Promise<boolean> {
  const { files } = host;
  const link = `${assets}/${name}`;
  const made = [link];
  for (let folder = assets; !files.exists(folder); folder = dirname(folder)) made.push(folder);
  try {
    files.makeFolder(assets, 0o755);
    files.write(listOf(host), [...new Set([...madeOn(host), ...made])].map((one) => `${one}\n`).join(""));
  } catch (error) {
    host.log((error as Error).message);
    return false;
  }
  const { code } = await host.processes.run("ln", ["--symbolic", "--force", "--no-dereference", path, link]);
  return code === 0;
}

/** Removes a link, and the folders that nothing needs then. */
export function unlinkAsset(host: Host, name: string): Promise<void> {
  return unlink(host, isLinkOf(name));
}

/** The same for all links. */
export function unlinkAssets(host: Host): Promise<void> {
  return unlink(host, (path) => /\/assets\/cdktf-mesos-[^/]+$/.test(path));
}

async function unlink(host: Host, isMeant: (path: string) => boolean): Promise<void> {
  if (madeOn(host).length === 0) return;
  await withNamedLock(host, LOCK, async () => {
    const made = madeOn(host);
    for (const link of made.filter(isMeant)) host.files.remove(link);
    // It refuses the links of other assets, and folders that are not empty.
    await host.processes.run("rmdir", ["--", ...made]);
  });
}
