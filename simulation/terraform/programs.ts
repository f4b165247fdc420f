import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import type { NamespaceMode } from "../aws/account/namespace";
import { isOnPath } from "../../client/system/programs";
import { findOriginal, findProgram } from "../../client/terminal/find-program";
import { shellWord } from "../../lib/contracts/shell-word";
import { originalTerraform } from "../../client/terraform/provide-terraform";
import { withUserSettings } from "./user-settings";

/** Programs that would connect to port 22 of this computer when they are given the address of a machine. */
const SSH_PROGRAMS = ["ssh", "scp", "sftp", "ssh-keyscan"];

/** Options for the programs of a rehearsal. */
export interface ProgramsOptions {
  /** Folder for them, to be put first in `PATH`. */
  readonly folder: string;
  readonly mode: NamespaceMode;
  /** Process that holds the sandbox's namespaces. */
  readonly holder: number;
  /** Port in the sandbox on which the rehearsal takes requests to prepare a stack. */
  readonly controlPort: number;
  /** Port on this host's loopback on which the rehearsal connects clients to its machines. */
  readonly dialPort: number;
  /**
   * Folder in which providers are kept that Terraform downloads, unless the user has chosen one.
   *
   * @default - none
   */
  readonly pluginCache?: string;
}

/** Writes `terraform` and `aws`, which run in the sandbox, and the SSH programs, which reach only the rehearsal's machines. */
export function writePrograms(options: ProgramsOptions): void {
  const { folder, mode, holder, controlPort, dialPort, pluginCache } = options;
  const enter = (...namespaces: string[]) =>
    shellWords([...enterNamespaces({ mode, holder }, namespaces), ...asCaller(mode)]);
  const withHostNames = [
    findProgram("unshare"),
    "--mount",
    "bash",
    path.join(__dirname, "with-host-names.sh"),
  ];
  const enterToDownload = shellWords([
    ...enterNamespaces({ mode, holder }, ["--mount"]),
    ...withHostNames,
    ...asCaller(mode),
  ]);
  const write = (name: string, original: string, script: string) => {
    const lines = [
      "#!/usr/bin/env bash",
      `PROGRAM=${shellWord(original)}`,
      `OWN_PROGRAMS=${shellWord(folder)}`,
      `CONTROL_PORT=${controlPort}`,
      `DIAL_PORT=${dialPort}`,
      `ENTER=${enter("--mount", "--net")}`,
      `ENTER_MOUNTS=${enter("--mount")}`,
      `ENTER_TO_DOWNLOAD=${enterToDownload}`,
      `WITH_USER_SETTINGS=${shellWords(withUserSettings(pluginCache))}`,
      `source ${shellWord(path.join(__dirname, "enter.sh"))}`,
      `source ${shellWord(path.join(__dirname, script))}`,
    ];
    fs.writeFileSync(path.join(folder, name), `${lines.join("\n")}\n`, { mode: 0o755 });
  };
  const scp = writeCopyProgram(path.join(folder, "inside"));
  write("terraform", originalTerraform(), "terraform.sh");
  for (const name of SSH_PROGRAMS) write(name, name === "scp" ? scp : findOriginal(name), "ssh.sh");
  if (isOnPath("aws")) write("aws", findOriginal("aws"), "aws.sh");
}

/**
 * Writes an `scp` for the sandbox. The machines have no SFTP server, which newer versions of `scp` use by default.
 *
 * @see https://www.openssh.com/txt/release-9.0
 */
function writeCopyProgram(folder: string): string {
  const original = findOriginal("scp");
  const usage = spawnSync(original, { encoding: "utf8" }).stderr ?? "";
  const option = /\[-\w*O/.test(usage) ? " -O" : "";
  const file = path.join(folder, "scp");
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(file, `#!/bin/sh\nexec ${shellWord(original)}${option} "$@"\n`, { mode: 0o755 });
  return file;
}

/** Start of a command line that runs another command in namespaces of the sandbox. */
export function enterNamespaces(
  { mode, holder }: Pick<ProgramsOptions, "mode" | "holder">,
  namespaces: readonly string[],
): string[] {
  const user = mode.network.filter((option) => option !== "--net");
  return [findProgram("nsenter"), "--target", String(holder), ...user, ...namespaces, "--"];
}

/** Start of a command line that makes root the caller again: in user namespaces ssh would use root's home. */
function asCaller({ network }: NamespaceMode): string[] {
  if (!network.includes("--user")) return [];
  const ids = [`--map-user=${process.getuid?.()}`, `--map-group=${process.getgid?.()}`];
  return [findProgram("unshare"), "--user", ...ids, "--"];
}

function shellWords(argv: readonly string[]): string {
  return `(${argv.map(shellWord).join(" ")})`;
}
