import { postOrder } from "../../lib/contracts/post-order";
import { isStopped, type ReplicaStatus } from "./replicas";

/** Services, and all that restart with them directly or through others, each after those that it follows. Stopped ones stay stopped. */
export function restartOrder(replicas: readonly ReplicaStatus[], ...services: string[]): string[] {
  const active = replicas.filter((one) => !isStopped(one));
  const followersOf = (name: string) =>
    new Set(active.flatMap((one) => (one.restarts_with?.includes(name) ? one.service : [])));
  return postOrder(services.toReversed(), (name) => [...followersOf(name)].reverse()).reverse();
}
