import { CHECKSUMS, SECRETS } from "../../../lib/contracts/terraform-names";
import { COMMAND } from "../../../client/terminal/print";
import { SECRETS_FILE } from "../../new-project/secrets";
import type { Workloads } from "./workloads";

/** The facts of a change of passwords that concern the user. */
export interface Change extends Workloads {
  readonly clusterName: string;
  readonly preservesSecret: boolean;
  /** Whether the cluster has its secret from an earlier run of the command. */
  readonly wasChanged: boolean;
  readonly hasRouters: boolean;
  /** Names of the groups that AWS scales. */
  readonly groups: readonly string[];
  /** Names of the machines that are left out. */
  readonly skipped: readonly string[];
}

/** The lines before the question. */
export function announcement(change: Change): string[] {
  const { clusterName, preservesSecret, wasChanged, hasRouters, services, jobs, groups, skipped } = change;
  const preserved = wasChanged
    ? "They stay the same: the secret is the one that this command created earlier, and not 'clusterSecret'."
    : "They are derived from 'clusterSecret', or else from the generated secret or your private key.";
  const certificates =
    "With a new secret, automatic certificates are ordered again. Let's Encrypt issues 5 a week for a name.";
  const effects = [
    preservesSecret ? preserved : `A new secret is saved in ${SECRETS_FILE}. Every later deploy needs it.`,
    ...listed("These services stop for a few minutes, and lose the data outside their volumes", services),
    ...listed("These jobs wait meanwhile, and a run that has begun is ended", jobs),
    ...(hasRouters && !(preservesSecret && wasChanged) ? [certificates] : []),
    ...listed("AWS replaces all machines of these groups", groups),
    ...listed("These machines are left out, and keep their old passwords", skipped),
  ];
  return [
    `The machines of the cluster ${clusterName} get ${preservesSecret ? "their passwords again" : "new passwords"}.`,
    ...effects.map((line) => `  - ${line}`),
  ];
}

/** The lines after the change, with everything that is left to the user. */
export function conclusion({ preservesSecret, skipped }: Change): string[] {
  const changed = [
    "The passwords are changed, and the old ones no longer work.",
    `Copy the lines ${SECRETS} and ${CHECKSUMS} of ${SECRETS_FILE} to every other computer that deploys.`,
    `In CI, set TF_VAR_${SECRETS} and TF_VAR_${CHECKSUMS} to their values.`,
  ];
  return [
    ...(preservesSecret ? ["The machines have their passwords."] : changed),
    ...skipped.map(
      (name) =>
        `Replace or remove ${name}. If it comes back, run: npx ${COMMAND} change-passwords --keep-secret`,
    ),
  ];
}

function listed(sentence: string, names: readonly string[]): string[] {
  return names.length === 0 ? [] : [`${sentence}: ${names.join(", ")}.`];
}
