/** Finds the resources through which a cluster gets its passwords. */
import { CHECKSUMS, SECRETS } from "../../../lib/contracts/terraform-names";
import { constructPaths, type Template } from "../../../client/stacks/template";
import type { Plan, StateResource } from "../../../client/terraform/plan";
import { SECRETS_FILE } from "../../new-project/secrets";

/** Addresses of resources. */
export interface PasswordResources {
  /** Keeps the checksum of the secret. */
  readonly record: string;
  /** Each sends one machine its passwords. */
  readonly joins: readonly string[];
  /** Terraform installs a router again when its machine has joined again. */
  readonly routers: readonly string[];
  /** On own hosts, the copy of the secret follows the masters likewise. The claim of the masters is new after an upgrade. */
  readonly copies: readonly string[];
  /** The passwords in Secrets Manager, and the groups that read them there. */
  readonly stored: readonly string[];
  readonly groups: readonly string[];
}

/**
 * @param cluster path of the cluster's construct
 * @throws Error if the stack does not create that cluster
 */
export function passwordResources(template: Template, cluster: string): PasswordResources {
  const paths = constructPaths(template, cluster);
  const find = (type: string, pattern: RegExp) =>
    [...paths].flatMap(([address, path]) =>
      address.startsWith(`${type}.`) && pattern.test(path) ? address : [],
    );
  const [record] = find("terraform_data", /^Join\/KeyLayout$/);
  if (record === undefined) throw new Error(`the stack does not create the cluster ${cluster}`);
  return {
    record,
    joins: find("null_resource", /^Join\/(?!Ready$)[^/]+$/),
    routers: find("null_resource", /^Routers\/(?:Master\d|Agent-)/),
    copies: find("terraform_data", /^(?:SecretCopy|Claim)$/),
    stored: find("aws_secretsmanager_secret_version", /\/SecretValue$/),
    groups: find("aws_autoscaling_group", /./),
  };
}

/** The joins of all machines but those with these names of host-key records. */
export function joinsWithout(
  { joins }: PasswordResources,
  state: readonly StateResource[],
  records: readonly string[],
): string[] {
  const skipped = state.flatMap(({ address, values }) => {
    const id = (values.triggers as { instance_id?: string } | null | undefined)?.instance_id;
    return id !== undefined && records.includes(id.replaceAll("/", "_")) ? [address] : [];
  });
  return joins.filter((address) => !skipped.includes(address));
}

/** Whether a plan changes more than these resources. The check of the key runs again on each computer with another path to it. */
export function changesMore({ resource_changes: changes = [] }: Plan, targets: readonly string[]): boolean {
  return changes.some(
    ({ address, mode, change }) =>
      mode !== "data" &&
      change.actions[0] !== "no-op" &&
      !targets.includes(address) &&
      !/^terraform_data\.[\w-]*PrivateKey_/.test(address),
  );
}

/** @throws Error unless a plan gives the record this checksum: otherwise the machines would get their old passwords again */
export function requireChecksum({ resource_changes: changes }: Plan, record: string, checksum: string): void {
  if (changes?.find(({ address }) => address === record)?.change.after?.triggers_replace === checksum) return;
  throw new Error(
    `another file of variables or --var overrides ${CHECKSUMS} of ${SECRETS_FILE}; keep it and ${SECRETS} only in that file`,
  );
}
