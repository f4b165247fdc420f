/** The commands' side of the gate in `lib/deployment/format-gate.ts`. */
import {
  FORMAT,
  MIGRATION_VARIABLE,
  type MigrationPhase,
  NEW_CLUSTER_MARK,
} from "../../lib/contracts/format";
import { metadataOf, type Template } from "../../client/stacks/template";
import type { StackRunner } from "../../client/terraform/stack-runner";
import { type StoredState, valueIn } from "../../client/cluster/stored-state";

/** The gate of one cluster in a stack. */
export interface Gate {
  readonly cluster: string;
  /** Its address in Terraform. */
  readonly address: string;
  /** The address of a resource that the stack has in every format. */
  readonly oldest: string;
}

/** The gates that a synthesized stack declares. */
export function gatesOf(template: Template): Gate[] {
  return [...metadataOf(template)].flatMap(([address, { formatOf }]) =>
    formatOf ? { cluster: formatOf.cluster, address, oldest: `terraform_data.${formatOf.oldest}` } : [],
  );
}

/** The gates that would refuse a plan with this state, because their cluster is in an older format. */
export function closedGates(template: Template, { resources = [] }: StoredState): Gate[] {
  const stored = (address: string) =>
    resources.find(({ module, type, name }) => !module && `${type}.${name}` === address)?.instances[0];
  return gatesOf(template).filter(({ address, oldest }) => {
    const [gate, mark] = [stored(address), stored(oldest)];
    if (gate !== undefined) return Number(valueIn(gate, "input")) < FORMAT;
    return mark !== undefined && valueIn(mark, "triggers_replace") !== NEW_CLUSTER_MARK;
  });
}

/** A runner whose plans pass the gates. With `done`, a plan without targets that replaces the gates records the format. */
export function throughGates(runner: StackRunner, phase: MigrationPhase): StackRunner {
  return runner.withEnvironment({ [`TF_VAR_${MIGRATION_VARIABLE}`]: phase });
}
