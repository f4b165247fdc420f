/** Finds the old clusters whose Mesos gets TLS, which is now the default on AWS. */
import { provisionersIn } from "../../client/stacks/template";
import { resourcesOf } from "../deploy/summary/changes";
import { type OldCluster } from "./plan";

/** Whether the migration turns TLS on. */
export function getsTls({ name, renewal, facts, stacks }: OldCluster): boolean {
  const joins = stacks
    .flatMap(({ template }) => resourcesOf(template))
    .flatMap((one) => (one.cluster === name ? provisionersIn(one.block, "file") : []))
    .filter(({ destination }) => String(destination).endsWith("/join.env"));
  const hasKey = joins.some(({ content }) => String(content).includes("TLS_AUTHORITY_KEY="));
  return renewal === "machines" && !facts.hasTls && hasKey;
}

/** A refusal if some machines cannot follow. They keep their package of Mesos, so they would not join again. */
export function tlsRefusals(cluster: OldCluster): string[] {
  const hosts = cluster.facts.builtWithoutTls;
  if (hosts.length === 0 || !getsTls(cluster)) return [];
  return [
    `the Mesos on ${hosts.join(", ")} was built without TLS, which the cluster would get; set 'tls' to false`,
  ];
}
