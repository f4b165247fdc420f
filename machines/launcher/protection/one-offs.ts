import type { Policies } from "../../runtime/feed/network-tables";
import type { View } from "../../runtime/model/view";

/** The services that have a one-off task. It counts as a replica, so it has their links. */
export function servicesWithOneOffs({ visitors = [] }: View): string[] {
  return [...new Set(visitors.flatMap(({ service }) => service ?? []))].sort();
}

/** Gives each of these services a network of its own, in which a one-off task reaches the replicas, as in `run db -- psql -h db`. */
export function withOwnNetworks(policies: Policies, services: readonly string[]): Policies {
  const all = new Map(policies);
  for (const service of services) {
    const policy = policies.get(service);
    // No application has an empty name.
    if (policy?.mode !== undefined)
      all.set(service, { ...policy, networks: [...(policy.networks ?? []), `/${service}`] });
  }
  return all;
}
