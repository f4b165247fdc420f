/** A program with two stacks on one cluster, as data that a test can edit. */
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, TerraformVariable, Testing } from "cdktf";

import { HostCluster } from "../../../../lib/cluster/hosts/host-cluster";
import type { IMesosCluster } from "../../../../lib/task/i-mesos-cluster";
import { Volume } from "../../../../lib/cluster/volume";
import { MesosJob } from "../../../../lib/workloads/jobs/mesos-job";
import { MesosCluster } from "../../../../lib/cluster/aws/mesos-cluster";
import { MesosTask } from "../../../../lib/workloads/mesos-task";
import { HealthCheck } from "../../../../lib/task/properties/health-check";
import type { Protection } from "../../../../lib/task/properties/protection-options";
import { TaskSecret } from "../../../../lib/task/properties/task-secret";
import { UpdateStrategy } from "../../../../lib/task/properties/update-strategy";
import type { IVolume } from "../../../../lib/task/volumes/volume";
import type { Template } from "../../../../client/stacks/template";
import { testApp } from "../../../support/stacks";

/** In the order of a deploy. The first has the cluster and the volumes, and the second imports them. */
export const STACKS = ["base", "apps"] as const;
export type StackName = (typeof STACKS)[number];

export interface Task {
  /** Stays the same through all edits. */
  readonly key: number;
  id: string;
  name: string;
  stack: StackName;
  image: string;
  readonly isJob: boolean;
  replicas: number;
  /** Of a service; a job runs in a deploy instead. */
  readonly stopsFirst: boolean;
  readonly isChecked: boolean;
  /** Whether it has a secret, and a variable with a sensitive value. */
  readonly hasSecrets: boolean;
  level: string;
  mount?: { readonly volume: string; readonly path: string };
  /** Key of the service after which it restarts, while both are in one stack. */
  follows?: number;
}

export interface Program {
  readonly masters: number;
  tasks: Task[];
  /** Whether each is deleted on removal, by their names. */
  readonly volumes: Map<string, boolean>;
  protection: Protection;
  repair: string;
  /** The value of the sensitive variable. */
  covert: string;
  /** The last number that an edit has used for a new name or version. */
  count: number;
}

/** The agent with all volumes. */
export const AGENT = "192.0.2.101";

/** Synthesizes the stacks. Nothing connects to their addresses. */
export function synthesize(program: Program): Record<StackName, Template> {
  const { protection, repair } = program;
  const app = testApp();
  const [base, apps] = STACKS.map((name) => new TerraformStack(app, name)) as [
    TerraformStack,
    TerraformStack,
  ];
  const common = {
    clusterName: "demo",
    protection,
    repair,
    ssh: { privateKeyFile: "/keys/demo", user: "admin" },
    masters: Array.from({ length: program.masters }, (_, index) => ({ host: `192.0.2.${index + 1}` })),
  };
  const own = new HostCluster(base, "Mesos", { ...common, agents: [{ host: AGENT }] });
  const imported = MesosCluster.fromAttributes(apps, "Imported", {
    ...common,
    masterUrl: "192.0.2.1:5050",
    plainMesos: false,
  });
  const volumes = new Map(
    [...program.volumes].map(([name, deleteOnRemoval]) => [name, own.addVolume(name, { deleteOnRemoval })]),
  );
  const volumeOf = (name: string) => volumes.get(name) as IVolume;
  declare(base, own, program, volumeOf);
  declare(apps, imported, program, (name) => Volume.fromId(imported, volumeOf(name).volumeId));
  const templateOf = (stack: TerraformStack): Template => {
    stack.prepareStack();
    Testing.synth(stack, true);
    return JSON.parse(JSON.stringify(stack.toTerraform())) as Template;
  };
  return { base: templateOf(base), apps: templateOf(apps) };
}

function declare(
  stack: TerraformStack,
  cluster: IMesosCluster,
  program: Program,
  volumeOf: (name: string) => IVolume,
): void {
  new NullProvider(stack, "Null");
  const tasks = program.tasks.filter((task) => task.stack === stack.node.id);
  // The model of Terraform treats its value as sensitive, like the password of a resource.
  const covert = new TerraformVariable(stack, "covert", {}).stringValue;
  const password = TaskSecret.fromVariable(stack, "password");
  for (const {
    id,
    name,
    image,
    isJob,
    replicas,
    stopsFirst,
    isChecked,
    hasSecrets,
    level,
    mount,
    follows,
  } of tasks) {
    const container = {
      cluster,
      image,
      environment: { LEVEL: level, ...(hasSecrets && { PLACE: covert }) },
      secrets: hasSecrets ? { PASSWORD: password } : undefined,
      volumes: mount && [{ volume: volumeOf(mount.volume), path: mount.path }],
      // The edits take volumes away on purpose.
      abandonedData: Array.from({ length: program.count }, (_, index) => `disk-${index + 1}x`),
    };
    if (isJob) {
      new MesosJob(stack, id, { ...container, jobName: name, runOnDeploy: stopsFirst });
      continue;
    }
    const leader = tasks.find(({ key }) => key === follows);
    new MesosTask(stack, id, {
      ...container,
      replicas,
      taskName: name,
      ports: [80],
      startTimeoutSec: 120,
      updateStrategy: stopsFirst ? UpdateStrategy.STOP_FIRST : undefined,
      healthCheck: isChecked ? HealthCheck.tcp(80) : undefined,
      links: leader && [{ taskName: leader.name, port: 80, restartAfter: true }],
    });
  }
}
