/** Hosts of your own. Each has a resource that cleans it when it is destroyed, from `lib/cluster/hosts/host-removal.ts`. */
import { storedMachines } from "../../../lib/contracts/provisioner-access";
import type { Values } from "../../../client/terraform/plan";
import { type Change, inputOf, triggersOf } from "./changes";
import type { Candidate, MachineAction } from "./summary";

type Host = Candidate<MachineAction> & { readonly runsTasks?: boolean; readonly declaredAs: string };

const REMOVAL = /^terraform_data\.(?:[\w-]+_)?(?:Master(\d+)|Agent)Removal_[0-9A-F]{8}(?:\[|$)/;

/** Whether a resource cleans a host. */
export function isHostRemoval({ address }: Change): boolean {
  return REMOVAL.test(address);
}

/** All hosts of a plan, also those that stay as they are. */
export function hostsOf(changes: readonly Change[]): Host[] {
  const [oldNames, newNames] = [namesOf(changes, 0), namesOf(changes, 1)];
  const named = new Map(changes.map((one) => [one.name, one]));
  return changes.flatMap((removal) => {
    const { address, cluster, planned, before, after } = removal;
    const match = REMOVAL.exec(address);
    if (match === null || inputOf(after ?? before).root === undefined) return [];
    const [id, names] = after
      ? [idOf(planned.change.after), newNames]
      : [idOf(planned.change.before), oldNames];
    const name = match[1] === undefined ? (names.get(id) ?? String(planned.index)) : `master-${match[1]}`;
    const setUp = named.get(removal.name.replace(/(?:AgentRemoval\["(.*)"\]|Removal)$/, "$1/Node"));
    const addresses = setUp?.action === undefined ? [] : [setUp.address];
    const [{ host = "", name: given = "" } = {}] = storedMachines(inputOf(after ?? before).hosts ?? "");
    return {
      name,
      ...(given && given !== host && { ownName: given }),
      declaredAs: given || host,
      cluster,
      ...effectOf(removal, setUp),
      runsTasks: setUp !== undefined && triggersOf(setUp)[0].agent !== undefined,
      addresses: removal.action ? [address, ...addresses] : addresses,
    };
  });
}

function effectOf(removal: Change, setUp: Change | undefined): Pick<Host, "action" | "detail"> {
  const [old, host] = [removal.before, removal.after].map(
    (values) => inputOf(values).hosts?.split("/")[0] ?? "a new host",
  );
  switch (removal.action) {
    case "destroy":
      if (isContacted(removal)) return { action: "clean", detail: `${old}` };
      return { action: "forget", detail: `${old}; not contacted, so nothing is removed from it` };
    case "replace":
      return {
        action: "replace",
        detail: old === host ? `${host} is cleaned and set up again` : `${old} is cleaned, ${host} is set up`,
      };
    default:
      if (removal.action === "create" || setUp?.action !== undefined)
        return { action: "set-up", detail: `${host}` };
      return old === host
        ? { detail: "" }
        : { action: "update", detail: `new address ${host}, before ${old}` };
  }
}

/** Whether the destroy of a resource logs in to its host. It does not with `forget`, or if the host is in `gone`. */
export function isContacted({ metadata: { removes }, planned }: Change): boolean {
  const [host, , name = host] = inputOf(planned.change.before).hosts?.split("/") ?? [];
  return removes !== undefined && "gone" in removes && !removes.gone.includes(name ?? "");
}

/** Id of the host in a list of the format `HOST/ID/…`. */
function idOf(values: Values | null | undefined): string | undefined {
  return inputOf(values).hosts?.split("/")[1];
}

/**
 * Names like `agent-1` by the ids of hosts. The resource that waits for a cluster has a trigger `agent_1` with the id. Agents that
 * are masters too do not count.
 *
 * @param side 0 for the names before the deploy, 1 for those after it
 */
function namesOf(changes: readonly Change[], side: 0 | 1): Map<string | undefined, string> {
  const names = changes
    .filter(({ address }) => /Join_Ready_[0-9A-F]{8}$/.test(address))
    .flatMap((ready) => {
      const triggers = Object.entries(triggersOf(ready)[side]);
      const masters = triggers.filter(([key]) => key.startsWith("master_")).map(([, id]) => id);
      const agents = triggers.flatMap(([key, id]) =>
        /^agent_\d+$/.test(key) ? { id, number: Number(key.slice("agent_".length)) } : [],
      );
      const both = agents.filter(({ id }) => masters.includes(id));
      return agents.map(
        ({ id, number }) =>
          [id, `agent-${number - both.filter((one) => one.number < number).length}`] as const,
      );
    });
  return new Map(names);
}
