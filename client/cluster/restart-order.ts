import { isStopped, type ReplicaStatus } from "./replicas";

/** Services, and all that restart with them directly or through others, each after those that it follows. Stopped ones stay stopped. */
export function restartOrder(replicas: readonly ReplicaStatus[], ...services: string[]): string[] {
  const followers = new Map<string, Set<string>>();
  for (const replica of replicas.filter((one) => !isStopped(one)))
    for (const name of replica.restarts_with ?? [])
      followers.set(name, (followers.get(name) ?? new Set<string>()).add(replica.service));
  const seen = new Set<string>();
  const lastFirst: string[] = [];
  const visit = (name: string): void => {
    if (seen.has(name)) return;
    seen.add(name);
    [...(followers.get(name) ?? [])].reverse().forEach(visit);
    lastFirst.push(name);
  };
  [...services].reverse().forEach(visit);
  return lastFirst.reverse();
}
