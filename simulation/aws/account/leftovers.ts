import * as fs from "node:fs";
import * as path from "node:path";
import { attempt } from "../../../lib/contracts/attempt";
import { identityOf } from "./directory-lock";
import { processFile } from "./process-family";

/** System resources that a rehearsal used. */
export interface Footprint {
  /** Its folder, absolute. */
  readonly directory: string;
  /** The port of its machines' SSH servers. */
  readonly sshPort: number;
  /**
   * Holders of its machines' namespaces while they ran: see `namespaceHoldersOf`.
   *
   * @default - none known
   */
  readonly namespaceHolders?: readonly string[];
}

/** A process as the kernel lists it. */
export interface ProcessEntry {
  readonly pid: number;
  readonly command: string;
}

/**
 * Lists what is left of a rehearsal: processes, listeners, mounts, namespaces and files. It asks the kernel, not the
 * rehearsal's own records.
 */
export function leftBehind({ directory, sshPort, namespaceHolders = [] }: Footprint): string[] {
  const holders = allNamespaceHolders();
  return [
    ...processesOf(directory).map(({ pid, command }) => `process ${pid} ${command}`),
    ...listenersOn(sshPort).map((listener) => `listener ${listener}`),
    ...mountsOf(directory).map((mount) => `mount ${mount}`),
    ...namespaceHolders.flatMap((holder) => holders.get(holder) ?? []),
    ...filesBelow(directory).map((file) => `file ${file}`),
  ];
}

/**
 * Lists the processes of a rehearsal. Those of machines have mounts in its folder; the commands it runs have its folder
 * for temporary files as `TMPDIR`.
 */
export function processesOf(directory: string): ProcessEntry[] {
  return processes().filter(
    ({ pid }) =>
      processFile(pid, "mountinfo").includes(`${directory}/`) ||
      processFile(pid, "environ")
        .split("\0")
        .includes(`TMPDIR=${temporaryFolder(directory)}`),
  );
}

/** Folder for temporary files of a rehearsal's commands, inside its own folder, so that nothing is left elsewhere. */
export function temporaryFolder(directory: string): string {
  return path.join(directory, "tmp");
}

/**
 * Lists the processes and mounts that hold the namespaces of a rehearsal's machines, also those outside its folder.
 *
 * Call it while the machines run: afterwards the kernel reuses the names of their namespaces.
 */
export function namespaceHoldersOf(directory: string): string[] {
  const own = namespacesIn(process.pid);
  const all = new Set(processesOf(directory).flatMap(({ pid }) => namespacesIn(pid)));
  const names = [...all].filter((name) => !own.includes(name));
  return [...allNamespaceHolders().keys()].filter((key) => names.some((name) => key.startsWith(`${name} `)));
}

/** Describes every holder of a namespace, by a unique key that begins with the namespace's name. */
function allNamespaceHolders(): Map<string, string> {
  const byProcess = processes().flatMap(({ pid, command }) =>
    namespacesIn(pid).map((name): [string, string] => [
      `${name} ${identityOf(pid)}`,
      `namespace ${name} of process ${pid} ${command}`,
    ]),
  );
  // a mounted namespace is listed in the field of the root directory
  const byMount = mounts().map((mount): [string, string] => [
    `${mount.split(" ")[3]} mount ${mount}`,
    `namespace in mount ${mount}`,
  ]);
  return new Map([...byProcess, ...byMount]);
}

function mountsOf(directory: string): string[] {
  return mounts().filter((mount) => mount.includes(`${directory}/`));
}

function mounts(): string[] {
  return processFile(process.pid, "mountinfo").split("\n");
}

function processes(): ProcessEntry[] {
  return fs
    .readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => ({
      pid: Number(pid),
      command: processFile(Number(pid), "cmdline").replaceAll("\0", " ").trim(),
    }));
}

function namespacesIn(pid: number): string[] {
  const kinds = ["mnt", "net", "pid", "user", "uts"];
  return attempt(() => kinds.map((kind) => fs.readlinkSync(`/proc/${pid}/ns/${kind}`))) ?? [];
}

/** State of a listening socket in the kernel's table. */
const LISTEN = "0A";

function listenersOn(port: number): string[] {
  return fs
    .readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .filter((fields) => fields[3] === LISTEN)
    .map((fields) => readableAddress(fields[1] as string))
    .filter((address) => address.endsWith(`:${port}`));
}

/** Converts an address from the kernel's hex, whose bytes are in host order: `0100007F:0016` is 127.0.0.1:22. */
function readableAddress(hex: string): string {
  const [address = "", port = ""] = hex.split(":");
  const octets = (address.match(/../g) ?? []).reverse().map((octet) => parseInt(octet, 16));
  return `${octets.join(".")}:${parseInt(port, 16)}`;
}

function filesBelow(directory: string): string[] {
  if (!fs.existsSync(directory)) return [];
  const entries = fs.readdirSync(directory, { recursive: true }) as string[];
  return entries.map((entry) => path.join(directory, entry));
}
