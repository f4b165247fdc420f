/** The stack that gets the copy, as its program declares it. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { type EnvironmentScope, scopeOn } from "../../../client/cluster/environment-scope";
import { locateCluster } from "../../../client/cluster/locate-cluster";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { declaredVolumes } from "../../../client/cluster/volumes/deployed-volumes";
import { declaredUploads } from "../../../client/cluster/volumes/uploads";
import { projectEnvironments, readStack, stackFolder } from "../../../client/stacks/stack-files";
import { clusterSummaries } from "../../../client/stacks/template";
import { recordedServices, type ServiceData } from "../../../lib/contracts/data-losses";
import { PRODUCTION } from "../../../lib/contracts/environment-format";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { resourcesOf } from "../summary/changes";
import { tasksOf } from "../summary/tasks";

/** One stack on one cluster. */
export interface Target {
  readonly environment: string;
  readonly stack: string;
  readonly clusterName: string;
  /** Absent unless environments share the cluster. */
  readonly scope?: EnvironmentScope;
  readonly volumes: readonly TargetVolume[];
  readonly tasks: readonly TaskSpec[];
  readonly data: readonly ServiceData[];
}

export interface TargetVolume {
  readonly name: string;
  readonly agent: string;
  /** The folders of its uploads in the synthesized stack. */
  readonly uploads: readonly string[];
}

/** @throws Error with the fix, unless exactly one of these synthesized stacks has volumes, on one cluster */
export function readTarget(project: string, stacks: readonly string[]): Target {
  const [target, other] = stacks.flatMap((stack) => targetsIn(project, stack));
  if (target === undefined)
    throw new Error(
      `--data-from needs a program whose tasks have volumes, but ${stacks.join(", ")} has none`,
    );
  if (other === undefined) return target;
  throw new Error(
    other.stack === target.stack
      ? `--data-from fills the volumes of one cluster, but ${target.stack} has some on ${target.clusterName} and ${other.clusterName}; use backup and restore`
      : `--data-from fills the volumes of one stack; name ${target.stack} or ${other.stack}`,
  );
}

function targetsIn(project: string, stack: string): Target[] {
  const [folder, environments] = [stackFolder(project, stack), projectEnvironments(project)];
  const template = readStack(folder);
  const uploads = Map.groupBy(declaredUploads(template, folder), ({ manifest }) => manifest.folder);
  return clusterSummaries(template).flatMap(([, { name: clusterName }]) => {
    const resources = resourcesOf(template).filter(({ cluster }) => cluster === clusterName);
    const tasks = tasksOf(resources).all.map(({ spec }) => spec);
    const volumes = declaredVolumes(template, clusterName).map(({ name, agent, folder: own }) => ({
      name,
      agent,
      uploads: uploads.get(own)?.map(({ directory }) => directory) ?? [],
    }));
    if (volumes.length === 0) return [];
    return {
      environment: environments?.chosen ?? PRODUCTION,
      stack,
      clusterName,
      scope: scopeOn(clusterName, environments),
      volumes,
      tasks,
      data: resources.flatMap(({ block }) => recordedServices(block?.input)),
    };
  });
}

/** Its cluster and its volumes, once it is deployed. */
export function deployedTarget({ stack, clusterName }: Target): Promise<DeployedCluster> {
  return withKeyAgents(locateCluster(process.cwd(), { stack, cluster: clusterName }));
}
