import { Annotations, Aspects } from "cdktf";
import type { IConstruct } from "constructs";
import type { TaskSettings } from "../task-properties/task-rules";
import { type AwsCluster, closedDatabase, databasesOf } from "./closed-databases";
import { otherRegion, wrongAttribute } from "./unreadable-secrets";

/** The members of a cluster's launcher that the warnings need. */
interface Launcher extends IConstruct {
  readonly masterRoleArn?: string;
  readonly inOtherStacks: readonly Launcher[];
}

/** Warns of databases that a task cannot reach on AWS, and of secrets that the masters cannot read, once the program is complete. */
export function warnOfAwsMistakes(scope: IConstruct, launcher: Launcher, spec: TaskSettings): void {
  const visit = (node: IConstruct): void => {
    if (node !== scope) return;
    for (const warning of new Set(warningsFor(launcher, spec)))
      if (warning !== undefined) Annotations.of(scope).addWarning(warning);
  };
  Aspects.of(scope).add({ visit });
}

function warningsFor(launcher: Launcher, spec: TaskSettings): (string | undefined)[] {
  const databases = databasesOf(spec);
  const secrets = Object.values(spec.secrets ?? {}).flatMap(({ _stored }) => _stored ?? []);
  if (databases.length + secrets.length === 0) return [];
  const cluster = awsClusterOf(launcher) ?? launcher.inOtherStacks.map(awsClusterOf).find(Boolean);
  return [
    // Only the policy that we write for that role needs a certain attribute.
    ...(launcher.masterRoleArn === undefined ? [] : secrets.map(wrongAttribute)),
    ...secrets.map((secret) => cluster && otherRegion(cluster, secret)),
    ...databases.map((database) => cluster && closedDatabase(cluster, database)),
  ];
}

/** The region and the rules of any other kind of cluster are unknown. */
function awsClusterOf({ node: { scope } }: Launcher): AwsCluster | undefined {
  return scope !== undefined && "agentSecurityGroupId" in scope ? (scope as AwsCluster) : undefined;
}
