/** The router on this master, which the stack with the cluster installs. Its `lib/router.sh` describes the files that masters share. */
import { createCipheriv, createDecipheriv, createHash, createHmac, pbkdf2Sync } from "crypto";
import { parseJson } from "../model/definition";
import { hasFormat } from "../model/format";
import type { Agent } from "../model/view";
import type { Host } from "../system/ports";

type Reader = Pick<Host, "files" | "paths">;

/** Mesos serves the shared files, and need not run as root. */
const READABLE = 0o644;

/** Undefined if the cluster has no router. */
export function routerSecret({ files, paths }: Reader): string | undefined {
  if (!files.exists(`${paths.router}/lib/router.sh`)) return undefined;
  return files.read(`${paths.routerSettings}/secret`)?.replace(/\n+$/, "");
}

/** The agents that have a router: all with the present format, but for those that AWS scales. */
export function routersAmong({ files, paths }: Reader, agents: readonly Agent[]): Agent[] {
  const { scaledGroups = [] } =
    parseJson<{ scaledGroups?: string[] }>(files.read(`${paths.routerSettings}/settings.json`)) ?? {};
  return agents.filter((agent) => hasFormat(agent) && !scaledGroups.some((one) => one in agent.resources));
}

/** Applies a jq filter to the list of all routes in these lines, and returns the lines that it prints. */
export async function queryRoutes(host: Host, lines: string, filter: string): Promise<string[]> {
  const library = `${host.paths.router}/lib/router.sh`;
  const args = ["-c", 'source "$0" && "$@"', library, "router_jq", `routes($settings[0]) | ${filter}`];
  const { code, stdout } = await host.processes.run("bash", args, { input: `${lines}\n` });
  // The errors of jq quote its input, which may have private keys.
  if (code !== 0) throw new Error(`the router cannot read the routes: its jq exits with ${code}`);
  return stdout.split("\n").filter((line) => line !== "");
}

/** As `router_id`: the same on all machines, and it reveals nothing. */
export function idOf(secret: string, text: string): string {
  return createHash("sha256").update(`${secret}${text}\n`).digest("hex").slice(0, 16);
}

/** As `openssl enc -aes-256-cbc` would. The salt comes from the text, so equal texts look the same, which their ids show anyway. */
export function encrypt(secret: string, text: string): Buffer {
  const salt = createHmac("sha256", secret).update(text).digest().subarray(0, 8);
  const cipher = createCipheriv("aes-256-cbc", ...keyAndIv(secret, salt));
  return Buffer.concat([Buffer.from("Salted__"), salt, cipher.update(`${text}\n`), cipher.final()]);
}

/** As `openssl enc -pbkdf2 -iter 1` derives them. */
function keyAndIv(secret: string, salt: Buffer): [Buffer, Buffer] {
  const derived = pbkdf2Sync(secret, salt, 1, 48, "sha256");
  return [derived.subarray(0, 32), derived.subarray(32)];
}

/** The reverse of `encrypt`. Undefined if the file is incomplete, or has another secret. */
export function decrypt(secret: string, file: Buffer): string | undefined {
  try {
    const decipher = createDecipheriv("aes-256-cbc", ...keyAndIv(secret, file.subarray(8, 16)));
    return Buffer.concat([decipher.update(file.subarray(16)), decipher.final()])
      .toString()
      .replace(/\n$/, "");
  } catch {
    return undefined;
  }
}

/** Offers a text to the other masters. */
export function share({ files, paths }: Reader, secret: string, name: string, text: string): void {
  files.makeFolder(`${paths.routes}/public`, 0o755);
  files.write(`${paths.routes}/public/${name}`, encrypt(secret, text), READABLE);
  files.write(`${paths.routes}/${name}.id`, `${idOf(secret, text)}\n`, READABLE);
}

/** Writes a file below the shared folder, unless it has this text already. */
export function writeShared({ files, paths }: Reader, name: string, text: string): void {
  const file = `${paths.routes}/${name}`;
  if (files.read(file) !== text) files.write(file, text, READABLE);
}

export function readShared({ files, paths }: Reader, name: string): string | undefined {
  return files.read(`${paths.routes}/${name}`);
}
