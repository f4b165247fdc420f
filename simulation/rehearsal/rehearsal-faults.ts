import * as fs from "node:fs";
import * as path from "node:path";
import { makeKeyPair } from "../aws/account/key-pair";
import type { Faults } from "./mesos/faults";

/** A failure that a rehearsal can inject: how it is caused, and the result that it must have. */
export interface RehearsalFault {
  /** The failure in one line. */
  readonly description: string;
  /** Whether the deployment recovers by itself, or fails and the next one repairs what it left. */
  readonly outcome: "recovers" | "fails";
  /** Texts that must appear in the deployment's output or in the machines' journals. */
  readonly texts: readonly string[];
  /** Faults of tasks during the deployment. */
  readonly tasks?: Faults;
  /** Whether the machines accept connections during the deployment without ever answering. */
  readonly hang?: true;
  /** Number of running tasks at which the deploy is interrupted. */
  readonly interruptAfter?: number;
  /**
   * Additional environment variables for the deployment.
   *
   * @param directory a folder for files that they need
   */
  env?(directory: string): Readonly<Record<string, string>>;
}

/** A fault with its name in the table. */
export type NamedFault = RehearsalFault & { readonly name: string };

/** The service whose task gets the faults. No other service waits for it. */
const VICTIM = "payment";

/** Timeouts that are long enough on loopback, so that a failure does not take the quarter of an hour needed on AWS. */
const SHORT_LOGIN = { TF_VAR_ssh_timeout_sec: "20" };
const SHORT_START = { TF_VAR_task_timeout_sec: "30" };

/** All failures that a rehearsal can inject, by name. */
export const REHEARSAL_FAULTS: Readonly<Record<string, RehearsalFault>> = {
  "no-terraform": {
    description: "Terraform is not installed",
    outcome: "fails",
    texts: ["terraform could not be started"],
    env: (directory) => ({ TERRAFORM_BINARY_NAME: path.join(directory, "no-such-folder/terraform") }),
  },
  "key-refused": {
    description: "private_key_file is not the key of the machines",
    outcome: "fails",
    texts: ["could not be reached at", "Permission denied (publickey)"],
    env: (directory) => ({ ...SHORT_LOGIN, TF_VAR_private_key_file: otherKey(directory) }),
  },
  "machine-silent": {
    description: "the machines accept connections but never answer",
    outcome: "fails",
    texts: ["failed while joining the cluster", "Connection timed out during banner exchange"],
    hang: true,
    env: () => SHORT_LOGIN,
  },
  "task-fails": {
    description: `the task of ${VICTIM} always fails at once`,
    outcome: "fails",
    texts: [
      "Command exited with status 1",
      "a crash that was planned",
      "wanted TASK_RUNNING and healthy for 2s",
    ],
    tasks: { [VICTIM]: "crash" },
    env: () => SHORT_START,
  },
  "image-flaky": {
    description: `the first two pulls of the image of ${VICTIM} fail`,
    outcome: "recovers",
    texts: ["429 Too Many Requests"],
    tasks: { [VICTIM]: "pull-fails-twice" },
  },
  "layer-shared": {
    description: `the image of ${VICTIM} is pulled at the same time as one that shares a layer`,
    outcome: "recovers",
    texts: ["was pulled at the same time; trying again"],
    tasks: { [VICTIM]: "layer-shared" },
  },
  "image-missing": {
    description: `the image of ${VICTIM} does not exist`,
    outcome: "fails",
    texts: ["404 Not Found", "cannot get its image"],
    tasks: { [VICTIM]: "image-missing" },
  },
  "first-offer-too-small": {
    description: `the first offer for ${VICTIM} is too small, and Mesos makes no other`,
    outcome: "recovers",
    texts: ["no sufficient offer within"],
    tasks: { [VICTIM]: "first-offer-too-small" },
  },
  "definition-refused": {
    description: `Mesos refuses the definition of ${VICTIM}`,
    outcome: "fails",
    texts: [`${VICTIM}: Mesos refuses the definition (TASK_ERROR); correct the task and deploy again`],
    tasks: { [VICTIM]: "refused" },
  },
  "master-silent": {
    description: "the master does not answer for 20 s while services start",
    outcome: "recovers",
    texts: ["Still creating... [20s elapsed]"],
    tasks: { [VICTIM]: "master-silent" },
  },
  interrupted: {
    description: "Ctrl-C once half of the services run",
    outcome: "fails",
    texts: ["Terraform ends its running work, and writes its state"],
    interruptAfter: 8,
  },
};

/**
 * Finds a fault by its name.
 *
 * @throws Error that lists the names, when there is no such fault
 */
export function rehearsalFault(name: string): NamedFault {
  const fault = Object.hasOwn(REHEARSAL_FAULTS, name) ? REHEARSAL_FAULTS[name] : undefined;
  if (fault !== undefined) return { name, ...fault };
  throw new Error(
    `rehearse: '--fault' must be one of ${Object.keys(REHEARSAL_FAULTS).join(", ")}, got ${JSON.stringify(name)}; ` +
      "'--fault list' describes them",
  );
}

function otherKey(directory: string): string {
  const file = path.join(directory, "other_key");
  fs.writeFileSync(file, makeKeyPair("nobody knows it").private, { mode: 0o600 });
  return file;
}
