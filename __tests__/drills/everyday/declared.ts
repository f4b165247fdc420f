import type { HostClusterProps, MesosTaskProps } from "../../../lib";

/** `context.everyday` in the project's cdktf.json. */
export interface Declared {
  /** The properties that depend on the lab. */
  readonly cluster: Omit<HostClusterProps, "clusterName">;
  /** More properties of the task `hello`. */
  readonly hello?: Partial<MesosTaskProps>;
}
