import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { findProgram } from "../../client/terminal/find-program";
import { provideTerraform } from "../../client/terraform/provide-terraform";

/** Programs the lab runs, with the Debian package that contains each. */
const PROGRAMS: Readonly<Record<string, string>> = {
  "apt-ftparchive": "apt-utils",
  dnsmasq: "dnsmasq-base",
  ip: "iproute2",
  iptables: "iptables",
  // debootstrap cannot resolve the virtual packages that cloud-init needs
  mmdebstrap: "mmdebstrap",
  nsenter: "util-linux",
  openssl: "openssl",
  "systemd-nspawn": "systemd-container",
};

/** The same for virtual machines. */
const VIRTUAL_PROGRAMS: typeof PROGRAMS = { "qemu-system-x86_64": "qemu-system-x86", mke2fs: "e2fsprogs" };

/** Facts that decide whether a host can run the lab. */
export interface HostFacts {
  /** As in `process.platform`. */
  readonly platform: string;
  /** The caller's user id, undefined where there is none. */
  readonly uid: number | undefined;
  /** Path of a program, or just its name if it is not installed. */
  readonly find: (program: string) => string;
}

/**
 * Makes sure that this host can run the lab: installs missing packages, and a private copy of Terraform if there is none.
 *
 * @param print called with a line when something is installed
 * @throws Error in one sentence with the reason and the fix, when it cannot
 */
export function prepareHost(print: (line: string) => void): void {
  const host: HostFacts = { platform: process.platform, uid: process.getuid?.(), find: findProgram };
  requireHost(host);
  provideTerraform();
  raiseLimit(print);
  installPackages(missingPackages(host), print);
}

/** Installs what virtual machines need on this host. */
export function provideQemu(print: (line: string) => void): void {
  installPackages(missingPackages({ find: findProgram }, VIRTUAL_PROGRAMS), print);
}

/** Installs packages of Debian on this host. */
export function installPackages(missing: readonly string[], print: (line: string) => void): void {
  if (missing.length === 0) return;
  print(`installing ${missing.join(", ")}`);
  apt("update", "--quiet", "--quiet");
  apt("install", "--quiet", "--quiet", "--yes", "--no-install-recommends", ...missing);
}

/**
 * Number of inotify instances that root may have. All machines share them, and the default is enough for about eight machines.
 */
const [WATCHES_FILE, WATCHES] = ["/proc/sys/fs/inotify/max_user_instances", 1024];

/** Raises that limit until the host's next boot. A systemd that gets no instance would wait forever. */
function raiseLimit(print: (line: string) => void): void {
  if (Number(fs.readFileSync(WATCHES_FILE, "utf8")) >= WATCHES) return;
  print(`setting fs.inotify.max_user_instances to ${WATCHES}, so that many machines can boot at once`);
  fs.writeFileSync(WATCHES_FILE, String(WATCHES));
}

/**
 * Refuses a host that cannot run the lab.
 *
 * @throws Error with the fix
 */
export function requireHost({ platform, uid, find }: HostFacts): void {
  if (platform !== "linux") {
    throw new Error(
      `lab: its machines need systemd-nspawn, got platform ${JSON.stringify(platform)}; ` +
        "run it on Debian, for example in a virtual machine",
    );
  }
  if (uid !== 0) {
    throw new Error(`lab: it needs root to create networks and mounts, got user id ${uid}; run it with sudo`);
  }
  if (!path.isAbsolute(find("apt-get"))) {
    throw new Error(
      "lab: its machines need Debian's packages, got no apt-get; run it on Debian, for example in a container " +
        "started with --privileged",
    );
  }
}

/** Packages whose programs are missing on a host. */
export function missingPackages({ find }: Pick<HostFacts, "find">, programs = PROGRAMS): string[] {
  return Object.entries(programs)
    .filter(([program]) => !path.isAbsolute(find(program)))
    .map(([, name]) => name);
}

/** Labs install one at a time, because apt does not wait for the lock of its lists. */
function apt(...args: string[]): void {
  const command = ["apt-get", "-o", "DPkg::Lock::Timeout=300", ...args];
  const { status, stderr } = spawnSync("flock", ["--close", "/var/lib/apt", ...command], {
    env: { ...process.env, DEBIAN_FRONTEND: "noninteractive" },
    encoding: "utf8",
  });
  if (status === 0) return;
  throw new Error(
    `lab: 'apt-get ${args[0]}' must succeed, got ${JSON.stringify(stderr.trim())}; fix apt's sources`,
  );
}
