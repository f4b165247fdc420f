/** The call with which the launcher takes over the framework of a `mesos-execute`. */

/** The name that `mesos-execute` gives its framework. It must stay: the domain of a task is made from it. */
export const FRAMEWORK_NAME = "mesos-execute instance";

/** Time for which Mesos keeps a disconnected framework. `mesos-execute` sets 0, so Mesos would end its task at once. */
export const FAILOVER_SEC = 10 * 365 * 86400;

/** Label of a framework whose task is to end once another one runs its replica. Mesos keeps it across a change of leader. */
export const MOVING_LABEL = "cdktf-mesos:moving";

export interface Takeover {
  readonly framework: string;
  /** Whether Mesos has access rules. The principal of a framework cannot change. */
  readonly hasPrincipal: boolean;
  readonly isMoving: boolean;
}

/**
 * The call that takes a framework over. Mesos sends an error to the previous subscriber, on which a `mesos-execute` exits.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/master/master.cpp `Master::_subscribe`
 */
export function subscribeCall({ framework, hasPrincipal, isMoving }: Takeover): object {
  const id = { value: framework };
  const info = {
    id,
    user: "root",
    name: FRAMEWORK_NAME,
    roles: ["*"],
    capabilities: [{ type: "MULTI_ROLE" }],
    checkpoint: true,
    failover_timeout: FAILOVER_SEC,
    principal: hasPrincipal ? "launcher" : undefined,
    labels: isMoving ? { labels: [{ key: MOVING_LABEL, value: "yes" }] } : undefined,
  };
  return {
    type: "SUBSCRIBE",
    framework_id: id,
    subscribe: { framework_info: info, suppressed_roles: ["*"] },
  };
}
