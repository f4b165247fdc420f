/** Stops the plan for a cluster in another format, with any backend. `cli/migration` is the way through. */
import { TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { FORMAT, MIGRATION_VARIABLE, type MigrationPhase } from "../contracts/format";
import { markNewCluster } from "../private/new-cluster-mark";
import { TerraformData } from "../private/terraform-data";
import { withMetadata } from "../private/with-metadata";
import { addCheck } from "../private/preserved-value";
import { stackVariable, OPTIONAL_TEXT } from "../private/shared-children";
import { ERROR_CODES } from "../contracts/condition-marks";
import { requireSavedState } from "../private/errored-state";

/** States refer to it, so it must never change. */
const GATE_PROVIDER = "needs_a_newer_cdktf_mesos_and_this_cluster";

/**
 * Creates the resource that records the format of a cluster. A state without it gets 0, unless the cluster is new. A destroy passes.
 *
 * @param oldest a resource without triggers that the stack has in every format
 */
export function formatGate(scope: Construct, clusterName: string, oldest: TerraformData): TerraformData {
  const isIn = migrationPhase(scope);
  const gate = new TerraformData(scope, "Format", {
    input: `\${${markNewCluster(oldest).isPresent} || ${isIn("done")} ? ${FORMAT} : 0}`,
    lifecycle: { ignoreChanges: ["input"] },
  });
  const isOld =
    `An earlier release of cdktf-mesos has deployed the cluster ${clusterName}, and this deploy could lose its data. Nothing was changed.\n\n` +
    `To migrate the cluster, run this command, which shows its plan and asks first:\n\n  npx cdktf-mesos deploy\n\n${ERROR_CODES.oldFormat}`;
  const isNew = `A later release of cdktf-mesos has deployed the cluster ${clusterName}. Nothing was changed. Install that release, and deploy again.`;
  addCheck(gate, "postcondition", `self.input >= ${FORMAT} || ${isIn("running")}`, isOld);
  addCheck(gate, "postcondition", `self.input <= ${FORMAT}`, isNew);
  requireSavedState(gate);
  return withMetadata(gate, () => ({ formatOf: { cluster: clusterName, oldest: oldest.friendlyUniqueId } }));
}

/**
 * Makes Terraform refuse every plan of a program without this gate, such as an old checkout, which would delete what it does not declare.
 * The gate gets a provider configuration of its own, without which Terraform cannot plan its removal. The error quotes that alias.
 *
 * That also refuses a program from which the cluster was removed, so use it only while the cluster has something to lose.
 */
export function requireGate(gate: TerraformData): void {
  TerraformStack.of(gate).addOverride("provider.terraform", [{ alias: GATE_PROVIDER }]);
  gate.addOverride("provider", `terraform.${GATE_PROVIDER}`);
}

/** Expression for the format in a cluster's output. It names no resource, because a plan with `-target` would then skip that output. */
export function outputFormat(scope: Construct): string {
  return `\${${migrationPhase(scope)("running")} ? 0 : ${FORMAT}}`;
}

/** Makes conditions on the variable, which all clusters of a stack share. */
function migrationPhase(scope: Construct): (phase: MigrationPhase) => string {
  const description = "Set by cdktf-mesos deploy while it migrates a cluster";
  stackVariable(scope, MIGRATION_VARIABLE, { ...OPTIONAL_TEXT, description });
  return (phase) => `var.${MIGRATION_VARIABLE} == "${phase}"`;
}
