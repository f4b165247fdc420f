import { Construct } from "constructs";
import { refuseUnknownProperties } from "../../../private/unknown-properties";
import { Launcher } from "../deployment/launcher";
import { withImageVolumes } from "../image-volumes/task-store";
import { warnOfLittleMemory } from "../task-properties/image-memory";
import { installJob } from "./install-job";
import { jobSpec, specOfJob } from "./job-spec";
import type { MesosJobProps } from "./mesos-job-props";
import { withSecretHashes } from "../deployment/terraform-secrets";

/** A container on Mesos that runs to its end: on a schedule, in a deploy, or by hand. It never has two runs at the same time. */
export class MesosJob extends Construct {
  /** Name of the job. */
  public readonly jobName: string;
  /** @internal */
  public readonly _image: string;

  constructor(scope: Construct, id: string, props: MesosJobProps) {
    super(scope, id);
    refuseUnknownProperties(this, "MesosJobProps", props);
    const job = jobSpec(this, props, (task) =>
      withImageVolumes(this, task, { ...props, taskName: task.taskName }, true),
    );
    warnOfLittleMemory(this, job.task);
    const task = Launcher.of(props.cluster).followed.withVersions(this, job.task);
    installJob(this, job, withSecretHashes(this, task, specOfJob({ ...job, task })));
    this.jobName = props.jobName;
    this._image = job.task.image;
  }
}
