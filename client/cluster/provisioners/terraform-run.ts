/** The run of Terraform that has started this provisioner. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { attempt, parsed } from "../../../lib/contracts/attempt";
import { BUILDS_VARIABLE } from "../../../lib/contracts/deploy-provisioners";
import { sha256 } from "../../../lib/contracts/hash";
import { textOf } from "../../ssh-keys/read-key";
import { startOf } from "../../system/is-alive";
import { inMemory, type Memo } from "../releases/checkout";
import { ProvisionerSlot } from "../ssh/run-sharing";

export function terraformPid(): number {
  return Number(process.env.TERRAFORM_PID) || process.ppid;
}

/** Identifies the run, also after its shared folder was removed for being idle. */
export function runId(): string {
  const pid = terraformPid();
  const boot = textOf("/proc/sys/kernel/random/boot_id");
  return sha256(JSON.stringify([os.hostname(), boot, process.cwd(), pid, startOf(pid)])).slice(0, 12);
}

let slot: { readonly taken?: ProvisionerSlot } | undefined;

/** This provisioner's slot on the run's shared connections, if it can share them. */
export function ownSlot(): ProvisionerSlot | undefined {
  return (slot ??= { taken: ProvisionerSlot.take(terraformPid()) }).taken;
}

/** A private folder until this provisioner ends. */
export function scratchFolder(parent = os.tmpdir()): string {
  const folder = fs.mkdtempSync(path.join(parent, "cdktf-mesos-step-"));
  process.once("exit", () => fs.rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Does some work under a named lock that all provisioners of the run share. */
export function withRunLock<T>(name: string, work: () => Promise<T>): Promise<T> {
  return ownSlot()?.withLock(name, work) ?? work();
}

/** Runs a check once, and caches its result for all provisioners of the run. */
export function oncePerRun(name: string, check: () => Promise<boolean>): Promise<boolean> {
  const folder = ownSlot()?.folder;
  if (folder === undefined) return check();
  const file = path.join(folder, `${name}.answer`);
  return withRunLock(name, async () => {
    if (textOf(file) === "") fs.writeFileSync(file, `${await check()}`);
    return textOf(file) === "true";
  });
}

const ofProcess = inMemory();

/** A value that all provisioners of the run share. If several read it at once, the first result counts. */
export const sharedInRun: Memo = <Value>(key: string, read: () => Value) =>
  ofProcess(key, () => {
    const folder = ownSlot()?.folder;
    if (folder === undefined) return read();
    const file = path.join(folder, `${sha256(key).slice(0, 16)}.value`);
    const known = () => parsed<{ value: Value }>(textOf(file));
    if (known() !== undefined) return known()?.value as Value;
    const [value, draft] = [read(), `${file}.${process.pid}`];
    // A link appears with its content, and only if the name is free.
    attempt(() => (fs.writeFileSync(draft, JSON.stringify({ value })), fs.linkSync(draft, file)));
    return (known() ?? { value }).value;
  });

/** The program of this run. Our private copy is a script, which follows its interpreter in the arguments. */
export function runningTerraform(): string {
  const pid = terraformPid();
  const candidates = [
    attempt(() => fs.readlinkSync(`/proc/${pid}/exe`)) ?? "",
    ...(attempt(() => argumentsOf(pid).slice(0, 3)) ?? []),
  ];
  const own = candidates.find(
    (one) => /^\/(?:.*\/)?(?:terraform|tofu)(?:-bin|[-_][\d.]+)?$/.test(one) && exists(one),
  );
  return own ?? (process.env.TERRAFORM_BINARY_NAME || "terraform");
}

/**
 * Tells a destroy from a deploy, and a deploy by one of our commands from one by `cdktf` or Terraform alone. Nothing else does. In doubt,
 * it is a destroy, which no guard may stop.
 */
export function runKind(): "destroy" | "command" | "plain" {
  const builds = process.env[BUILDS_VARIABLE];
  if (builds) return builds === "true" ? "command" : "destroy";
  return ofProcess("kind", () => (mayCreateNothing() ? "destroy" : "plain"));
}

/** By Terraform's arguments, or by the saved plan that it applies. */
function mayCreateNothing(): boolean {
  const { TF_CLI_ARGS = "", TF_CLI_ARGS_apply = "" } = process.env;
  try {
    const args = [...argumentsOf(terraformPid()), ...`${TF_CLI_ARGS} ${TF_CLI_ARGS_apply}`.split(" ")];
    if (!args.includes("apply") || args.some((arg) => /^(?:-{0,2}destroy|--?destroy=true)$/.test(arg)))
      return true;
    return args
      .slice(args.indexOf("apply") + 1)
      .filter(isSavedPlan)
      .some((plan) =>
        /^Plan: 0 to add, 0 to change,/m.test(outputOf(runningTerraform(), "show", "-no-color", plan)),
      );
  } catch {
    return true;
  }
}

function argumentsOf(pid: number): string[] {
  const file = `/proc/${pid}/cmdline`;
  return exists(file)
    ? fs.readFileSync(file, "utf8").split("\0")
    : outputOf("ps", "-o", "args=", "-p", `${pid}`).split(/\s/);
}

/** A saved plan is a zip file. */
function isSavedPlan(arg: string): boolean {
  return exists(arg) && fs.statSync(arg).isFile() && fs.readFileSync(arg).toString("latin1", 0, 2) === "PK";
}

function outputOf(program: string, ...args: string[]): string {
  return execFileSync(program, args, {
    encoding: "utf8",
    maxBuffer: Infinity,
    stdio: ["ignore", "pipe", "ignore"],
  });
}
