/** Reads what the new program declares for a cluster from its synthesized stacks. */
import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../lib/contracts/existence";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import type { Amendment } from "../../lib/contracts/amendment-format";
import { type DataMount, recordedServices, type ServiceData } from "../../lib/contracts/data-losses";
import { IMAGE_VOLUMES_PATH, type TaskInfo } from "../../lib/contracts/definition-format";
import { sha256 } from "../../lib/contracts/hash";
import type { TaskSummary } from "../../lib/contracts/summary-format";
import { taskInfo } from "../../machines/protocol/task-info";
import type { TaskSpec } from "../../lib/contracts/task-spec";
import { clusterSummaries, provisionerInput } from "../../client/stacks/template";
import { resourcesOf, UNKNOWN } from "../deploy/summary/changes";
import { type Job, tasksOf } from "../deploy/summary/tasks";
import { mentionedHosts } from "./mentioned-hosts";

/** A synthesized stack. */
export type ProgramStack = Pick<PlannedStack, "name" | "folder" | "template">;

/** A service or a job of the new program. */
export interface DeclaredTask {
  readonly name: string;
  readonly stack: string;
  readonly isJob: boolean;
  /** The address of the resource that installs it, and of the one that runs a job during a deploy. */
  readonly address: string;
  readonly run?: string;
  /** Values of Terraform are unknown. */
  readonly spec: TaskSpec;
  /** The same in the form that old masters have stored. */
  readonly definition: Partial<TaskInfo>;
  /** The number of replicas that must fit. */
  readonly replicas: number;
  /** `NAME:TAG` of its image, if that is built from a folder. */
  readonly build?: string;
  readonly amendment: Amendment;
  readonly routes: readonly string[];
  /** The TCP ports that others may link to. */
  readonly ports: readonly number[];
  /** Its mounts of volumes, apart from the one that keeps its image's `VOLUME`. */
  readonly mounts: readonly DataMount[];
  /** Absent if the program declares its image's `VOLUME` disposable. */
  readonly data?: ServiceData;
  /** The SHA-256 of each variable and secret whose value the synth knows, by its name. */
  readonly values: ReadonlyMap<string, string>;
  /** The tasks whose host names are in these values or in its command. */
  readonly mentions: readonly string[];
}

/** The services and jobs of a stack on the cluster with this name. */
export function declaredTasks(stack: ProgramStack, cluster: string): DeclaredTask[] {
  const resources = resourcesOf(stack.template);
  const summaries = clusterSummaries(stack.template).flatMap(([, one]) =>
    one.name === cluster ? (one.tasks ?? []) : [],
  );
  const records = resources.flatMap((one) =>
    one.cluster === cluster ? recordedServices(one.block?.input) : [],
  );
  const images = resources.flatMap((one) => (one.cluster === cluster && one.metadata.image) || []);
  const { all, jobs } = tasksOf(resources);
  return all.flatMap((task) => {
    const { name, resource, spec, amendment, run } = task;
    if (resource.cluster !== cluster) return [];
    const summary = summaries.find((one) => one.name === name);
    const data = records.find((one) => one.task === name);
    const definition = taskInfo(spec, name, "0");
    const values = [...valuesOf(task, stack.folder)];
    const texts = new Map(values.map(([key, value]) => [key, String(value)]));
    return {
      name,
      stack: stack.name,
      isJob: jobs.includes(task),
      address: resource.address,
      run: run?.address,
      spec,
      definition,
      replicas: spec.autoscaling?.minReplicas ?? spec.replicas ?? 0,
      build: images.flatMap(({ tasks, build }) =>
        build && tasks.includes(name) ? `${build.name}:${build.tag}` : [],
      )[0],
      amendment,
      ports: summary?.ports ?? [],
      routes: summary?.routes ?? [],
      mounts: data?.mounts ?? mountsOf(summary, definition),
      data,
      values: new Map(values.map(([key, value]) => [key, sha256(value)])),
      mentions: mentionedHosts(definition, texts).filter((other) => other !== name),
    };
  });
}

function mountsOf(summary: TaskSummary | undefined, { container }: Partial<TaskInfo>): DataMount[] {
  const isReadOnly = (at: string) =>
    container?.volumes?.some(({ container_path, mode }) => container_path === at && mode === "RO");
  return (summary?.volumes ?? [])
    .filter((one) => one.path !== IMAGE_VOLUMES_PATH)
    .map(({ name: volume, path: at, subPath: folder = "" }) => ({
      kind: "volume",
      volume,
      folder,
      path: at,
      isReadOnly: isReadOnly(at),
    }));
}

/** A secret that the synth knows is in a file. */
function valuesOf({ resource, spec }: Job, folder: string): Map<string, string | Buffer> {
  const files = provisionerInput(resource.block, "install-service", "install-job")?.secretFiles ?? [];
  const secrets = files.flatMap(([quoted, file]) => {
    const name = JSON.parse(quoted) as string;
    const found = path.resolve(folder, file.replace("${path.module}", "."));
    return exists(found) ? [[name, fs.readFileSync(found)] as const] : [];
  });
  const plain = Object.entries(spec.environment ?? {}).filter(([, value]) => value !== UNKNOWN);
  return new Map<string, string | Buffer>([...plain, ...secrets]);
}
