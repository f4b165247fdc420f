import type { IConstruct } from "constructs";
import type { IMesosCluster } from "./i-mesos-cluster";

/** A `MesosTask`, which a property takes in place of its name. */
export interface IMesosTask extends IConstruct {
  /** Name of the task. */
  readonly taskName: string;
  /** @internal */
  readonly _cluster: IMesosCluster;
}

/** A `MesosJob`, which a property takes in place of its name. */
export interface IMesosJob extends IConstruct {
  /** Name of the job. */
  readonly jobName: string;
  /** @internal */
  readonly _cluster: IMesosCluster;
}
