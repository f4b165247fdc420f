/** Finds the old clusters whose Mesos gets TLS, which is now the default on AWS. */
import { uploadOf } from "../deploy/summary/changes";
import { resourcesOf } from "../deploy/unfinished-moves";
import type { Facts } from "./facts";
import type { ProgramStack } from "./program";

/** The parts of an old cluster that decide this. */
interface OldCluster {
  readonly name: string;
  readonly renewal: string;
  readonly facts: Facts;
  readonly stacks: readonly ProgramStack[];
}

/** Whether the migration turns TLS on. */
export function getsTls({ name, renewal, facts, stacks }: OldCluster): boolean {
  const joins = stacks
    .flatMap(({ template }) => resourcesOf(template))
    .flatMap((one) => (one.cluster === name && uploadOf(one, "/join.env")) || []);
  return renewal === "machines" && !facts.hasTls && joins.some((text) => text.includes("TLS_AUTHORITY_KEY="));
}

/** A refusal if some machines cannot follow. They keep their package of Mesos, so they would not join again. */
export function tlsRefusals(cluster: OldCluster): string[] {
  const hosts = cluster.facts.builtWithoutTls;
  if (hosts.length === 0 || !getsTls(cluster)) return [];
  return [
    `the Mesos on ${hosts.join(", ")} was built without TLS, which the cluster would get; set 'tls' to false`,
  ];
}
