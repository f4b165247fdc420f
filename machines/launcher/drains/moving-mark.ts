import { subscribeCall } from "../../runtime/model/framework-info";
import type { Leader } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";

const SUBSCRIBED_SEC = 5;

/**
 * Marks a framework as moving, or removes the mark. Only a subscriber can change a framework, so this subscribes and leaves at once. The
 * task keeps running, and the leading launcher takes the framework back.
 *
 * @returns whether the leader has confirmed it
 */
export function setMoving(
  host: Host,
  leader: Leader,
  framework: string,
  isMoving: boolean,
): Promise<boolean> {
  const hasPrincipal = host.files.exists(`${host.paths.secrets}/launcher-secret`);
  const call = subscribeCall({ framework, hasPrincipal, isMoving });
  const { promise: result, resolve: settle } = Promise.withResolvers<boolean>();
  const cancel = host.clock.after(SUBSCRIBED_SEC, () => settle(false));
  const subscription = host.mesos.subscribe(leader.endpoint, call, {
    event: ({ type }) => settle(type === "SUBSCRIBED"),
    closed: () => settle(false),
  });
  return result.finally(() => {
    cancel();
    subscription.close();
  });
}
