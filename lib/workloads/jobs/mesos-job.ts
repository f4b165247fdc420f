import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { checkedProps } from "../../private/checked-props";
import { fqnOf } from "../../private/dependable";
import { allowTo } from "../../deployment/connections";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import type { IMesosJob } from "../../task/i-mesos-task";
import { withOwnNames } from "../../task/properties/environment-rules";
import { TaskRegistry } from "../../deployment/task-registry";
import { withImageVolumes } from "../image-volumes/task-store";
import { addEnvironment, addSecret } from "../../task/properties/added-variables";
import type { CompleteTask } from "../../task/properties/task-rules";
import type { TaskSecret } from "../../task/properties/task-secret";
import { warnOfLittleMemory } from "../../task/properties/image-memory";
import { installJob } from "./install-job";
import { jobSpec, specOfJob } from "./job-spec";
import type { MesosJobProps } from "./mesos-job-props";
import { withSecretHashes } from "../../deployment/terraform-secrets";

/** A container on Mesos that runs to its end: on a schedule, in a deploy, or by hand. It never has two runs at the same time. */
export class MesosJob extends Construct implements IMesosJob, ITerraformDependable {
  /** Name of the job. */
  public readonly jobName: string;
  /** For cdktf: an element with the job in `dependsOn` waits until its run in the deploy has succeeded, or else until it is installed. */
  public readonly fqn: string;
  /** @internal */
  public readonly _image: string;
  /** @internal */
  public readonly _cluster: IMesosCluster;

  readonly #task: CompleteTask;
  readonly #update: () => void;

  constructor(scope: Construct, id: string, props: MesosJobProps) {
    super(scope, id);
    props = withOwnNames(this, checkedProps(this, "MesosJobProps", props));
    const job = jobSpec(this, props, (task) =>
      withImageVolumes(this, task, { ...props, taskName: task.taskName }, true),
    );
    warnOfLittleMemory(this, job.task);
    const spec = () => {
      const task = TaskRegistry.of(props.cluster).followed.withVersions(this, job.task);
      return withSecretHashes(this, task, specOfJob({ ...job, task }));
    };
    const redefine = installJob(this, job, spec());
    this.#task = job.task;
    this.#update = () => redefine(spec());
    this.jobName = props.jobName;
    this.fqn = fqnOf(this);
    this._cluster = props.cluster;
    this._image = job.task.image;
  }

  /**
   * Lets the job connect to a database or a cache in the VPC. It adds an outbound rule to the agents' security group, and an inbound rule
   * to that of the target, which must have no inline `ingress` rules. Security groups know only machines, so the rules apply to all tasks of the cluster.
   *
   * @param target a security group or its id, or a resource of RDS, DocumentDB, ElastiCache or MemoryDB that names exactly one
   * @param port TCP port; by default that of the resource
   * @throws ValidationError if the cluster is not on AWS, or the group or the port is not clear
   */
  public allowTo(target: ITerraformDependable | string, port?: number): void {
    allowTo(this, this.#task.cluster, target, port);
  }

  /**
   * Sets an environment variable, as if it were in `environment`. It replaces one of that name, also one from a Compose file.
   *
   * @param value may have Terraform values
   * @throws ValidationError if the name or the value is not valid, or the program has a secret of that name
   */
  public addEnvironment(name: string, value: string): void {
    addEnvironment(this, this.#task, name, value);
    this.#update();
  }

  /**
   * Sets a secret environment variable, as if it were in `secrets`. It replaces a plain variable of that name, or one from a Compose file.
   *
   * @throws ValidationError if the name or the secret is not valid, or the program has a secret of that name
   */
  public addSecret(name: string, secret: TaskSecret): void {
    addSecret(this, this.#task, name, secret);
    this.#update();
  }
}
