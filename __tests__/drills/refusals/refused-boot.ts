import { readKey } from "../../../lib/app/settings/read-settings";
import type { NodeArtifacts } from "../../../lib/machine/setup/machine-artifacts";
import type { NodeRole } from "../../../lib/machine/setup/machine-files";
import type { BootResult, NodeCheck } from "../../../simulation/lab/boot-result";
import type { Circumstances } from "../../../simulation/lab/index";
import { planMachines, withFile } from "./planned-machines";
import type { Refusal, RefusalWorld } from "./refusal";
import { RefusedMachine } from "./refused-machine";

/** A machine to boot, and its faults. */
interface BootOptions {
  readonly name: string;
  readonly title: string;
  /** @default "master" */
  readonly role?: NodeRole;
  /**
   * Artifact sources that replace the stand-ins' routes.
   *
   * @default - none
   */
  readonly sources?: (world: RefusalWorld) => NodeArtifacts | Promise<NodeArtifacts>;
  /** A file of its user-data, and the change to it. */
  readonly file?: readonly [path: string, change: (content: string) => string];
  readonly circumstances?: Circumstances;
  /** Called while it boots. */
  readonly meanwhile?: (machine: RefusedMachine) => Promise<void>;
}

/** A boot that must fail, and the verdict it must have. */
interface RefusedBootOptions extends BootOptions {
  /** Name of the check that must fail. */
  readonly check: string;
  /** Regular expressions that must all match the check's message. */
  readonly says: readonly RegExp[];
}

/**
 * How long a boot may take here, in seconds: apt retries for three minutes, and each artifact is retried for a minute and a half.
 */
export const BOOT_SEC = 720;

/** How long a node may take to become healthy after it got its secrets, in seconds. */
export const READY_SEC = 240;

const SECRET = "of no real cluster";

/** A boot that must fail with a verdict that names the cause. The machine must neither be ready nor look ready. */
export function refusedBoot(options: RefusedBootOptions): Refusal {
  const { name, title, check, says } = options;
  return {
    name,
    title,
    play: (world) =>
      withMachine(options, world, async (machine) => {
        const verdict = await machine.booted(BOOT_SEC);
        expectRefused(machine, verdict, check, says);
        await expectNotReady(machine);
      }),
  };
}

/** A boot that must succeed although something is or was wrong. */
export function delayedBoot(options: BootOptions): Refusal {
  const { name, title } = options;
  return {
    name,
    title,
    play: (world) =>
      withMachine(options, world, async (machine) => {
        const { errors, node } = await machine.booted(BOOT_SEC);
        const failed = node?.checks.filter(({ outcome }) => outcome === "failed") ?? [];
        if (errors.length > 0 || node === undefined || failed.length > 0) {
          throw machine.complaint("its boot must succeed", JSON.stringify({ errors, node }));
        }
        await expectReady(machine);
      }),
  };
}

async function withMachine(
  options: BootOptions,
  world: RefusalWorld,
  look: (machine: RefusedMachine) => Promise<void>,
): Promise<void> {
  const { role = "master", sources, file, circumstances, meanwhile } = options;
  const artifacts = { ...standInSources(world), ...(await sources?.(world)) };
  const planned = planMachines(world.range, [{ artifacts }]).find((machine) => machine.role === role);
  if (planned === undefined) throw new Error(`lab: no machine of the role ${role} is declared`);
  const userData = file === undefined ? planned.userData : withFile(planned.userData, ...file);
  const machine = await RefusedMachine.boot(world.lab, { ...planned, userData }, circumstances);
  try {
    await Promise.all([look(machine), meanwhile?.(machine)]);
  } finally {
    await machine.remove();
  }
}

function expectRefused(
  machine: RefusedMachine,
  { errors, node }: BootResult,
  check: string,
  says: readonly RegExp[],
): void {
  const failed = node?.checks.filter(({ outcome }) => outcome === "failed") ?? [];
  const named = ({ name, detail }: NodeCheck) => name === check && says.every((words) => words.test(detail));
  if (errors.length > 0 && node?.ok === false && failed.some(named)) return;
  throw machine.complaint(
    `its verdict must report ${says.join(" and ")} for ${check}`,
    JSON.stringify({ errors, node }, undefined, 1),
  );
}

/** Checks that the machine is no node, and that its secrets do not make it one. */
async function expectNotReady(machine: RefusedMachine): Promise<void> {
  for (const step of ["before", "after"]) {
    const { code, stdout } = await machine.status();
    if (code !== 1)
      throw machine.complaint(`node-status must exit with 1 ${step} its secrets came`, `${code}: ${stdout}`);
    const running = await machine.services();
    if (running.length > 0)
      throw machine.complaint(`no service may run ${step} its secrets came`, running.join(", "));
    const { code: joined, stderr } = await machine.join(SECRET);
    if (joined === 0) throw machine.complaint("join-node must refuse it", stderr);
  }
}

/** Gives a machine its secrets, which it must accept. */
export async function expectJoined(machine: RefusedMachine, secret: string): Promise<void> {
  const { code, stderr } = await machine.join(secret);
  if (code !== 0) throw machine.complaint("join-node must accept its secrets", stderr);
}

/** Gives a machine its secrets, after which it must become a node. */
export async function expectReady(machine: RefusedMachine, secret = SECRET): Promise<void> {
  await expectJoined(machine, secret);
  const { code, stdout, stderr: tails } = await machine.status(READY_SEC);
  if (code !== 0) throw machine.complaint("it must become a node", stdout + tails);
}

/** The stand-ins, as artifact sources of a stack. */
export function standInSources({ standIns }: RefusalWorld): NodeArtifacts {
  return readKey("artifacts", standIns.routes) ?? {};
}
