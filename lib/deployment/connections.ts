/** Lets a task connect to a database or a cache in the VPC. */
import type { ITerraformDependable, TerraformResource } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../errors";
import { checkedText } from "../private/checked-props";
import { dropCircularWaits } from "../private/circular-waits";
import { refuseRepeated } from "../private/declared-blocks";
import { validateKind } from "../private/property-kinds";
import { invalid, known, validateForm, validateWholeNumber } from "../private/value-checks";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { portOfDatabase } from "./closed-databases";
import { TaskRegistry } from "./task-registry";
import { waitFor } from "./preparations";

/** The members that are read here, of security groups, databases and caches. */
interface Target extends Construct {
  readonly terraformResourceType?: string;
  readonly id: string;
  readonly port?: number;
  readonly vpcSecurityGroupIdsInput?: string[];
  readonly securityGroupIdsInput?: string[];
}

const FIX = "pass the security group of the database, and its port";

/**
 * Opens a TCP port from the agents to a security group, with rules in the stack of a task.
 *
 * @param scope the task or job. The resource that installs it then waits for the rules
 * @throws ValidationError if the cluster is not on AWS, or the group or the port is not clear
 */
export function allowTo(
  scope: Construct,
  cluster: IMesosCluster,
  target: ITerraformDependable | string,
  givenPort?: number,
): void {
  const registry = TaskRegistry.of(cluster);
  const installed = scope.node.defaultChild as TerraformResource;
  const { outbound } = registry;
  if (outbound === undefined) {
    const fix =
      "hosts of your own need no such rule. For a cluster on AWS, import it with MesosCluster.fromCluster or fromProject, or give it 'outbound'";
    throw invalid(scope, "cluster", "have a known security group for allowTo", registry.clusterName, fix);
  }
  const securityGroupId = groupOf(scope, target);
  refuseRepeated(scope, "target", securityGroupId, "id");
  const port = givenPort ?? (typeof target === "string" ? undefined : portOf(target as unknown as Target));
  if (port === undefined) throw new ValidationError(scope, `'port' must be given, got nothing; ${FIX}`);
  validateKind(scope, "port", port, { kind: "number" });
  if (known(port) !== undefined) validateWholeNumber(scope, "port", port, [1, 65535]);

  const rules = outbound().allowGroup(scope, port, securityGroupId);
  // The task stops before its rules close. All tasks wait for that resource, so it cannot wait for a group that depends on one of them.
  for (const resource of [installed, registry.teardown.services])
    for (const rule of rules) waitFor(resource, rule);
  dropCircularWaits(registry.teardown.services, () => rules);
}

function groupOf(scope: Construct, target: unknown): string {
  if (typeof target === "string") {
    validateForm(
      scope,
      "target",
      target,
      /^sg-[0-9a-f]+$/,
      'a resource, or an id like "sg-0123456789abcdef0"',
      FIX,
    );
    return checkedText(scope, "target", target);
  }
  const refuse = (got: string) =>
    new ValidationError(
      scope,
      `'target' must be a security group, or a database with exactly one, got ${got}; ${FIX}`,
    );
  if (!Construct.isConstruct(target)) throw refuse(`a value of type ${typeof target}`);
  const one = target as Target;
  if (/^aws_(?:default_)?security_group$/.test(one.terraformResourceType ?? "")) return one.id;
  // Of several groups, one may also guard other resources.
  const [group, other] = known(one.vpcSecurityGroupIdsInput ?? one.securityGroupIdsInput) ?? [];
  if (group === undefined || other !== undefined) throw refuse(one.node.path);
  return group;
}

/** A number is better than the attribute: the rules need not wait for the database, and `outbound` may have them already. */
function portOf(target: Target): number | undefined {
  return portOfDatabase(target) ?? target.port;
}
