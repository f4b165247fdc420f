import * as fs from "node:fs";
import * as path from "node:path";
import type { Machine } from "./machine";

/** Folder with simulated versions of cloud-init, of packages and of a node's own programs, each at its path in a machine's root. */
const STAND_INS = path.join(__dirname, "node");

/** Makes a machine behave like a node that boots and joins, without installing or starting a node's software. */
export function standInForNode({ root, address }: Pick<Machine, "root" | "address">): void {
  fs.cpSync(STAND_INS, root, { recursive: true });
  fs.mkdirSync(`${root}/etc/cdktf-mesos`, { recursive: true });
  fs.writeFileSync(`${root}/etc/cdktf-mesos/facts.env`, `NODE_ADDRESS="${address}"\n`);
}
