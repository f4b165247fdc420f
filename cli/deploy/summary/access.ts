/** Finds changes to the protection of tasks, and to what they may reach. */
import type { Amendment } from "../../../lib/contracts/amendment-format";
import type { Policy } from "../../../lib/contracts/policy-format";
import { byName, type Change, type Texts, uploadsAmendments, triggersOf } from "./changes";
import type { Declaration } from "./declarations";
import type { Summary } from "./summary";
import { addressesOf, changedTriggers, type Tasks } from "./tasks";

type Policies = ReadonlyMap<string, Policy>;
type Parts = { texts: string[]; removes?: true };

/** Lists the services and jobs that stay, and whose fixed address, protection, links, networks or `clusterAccess` change. */
export function accessItems(changes: readonly Change[], tasks: Tasks): Summary["access"] {
  const clusters = new Set(changes.filter(uploadsAmendments).map(({ cluster }) => cluster));
  return [...clusters].flatMap((cluster) => itemsOf(cluster, changes, tasks)).sort(byName);
}

function itemsOf(cluster: string | undefined, changes: readonly Change[], tasks: Tasks): Summary["access"] {
  // The resource from `lib/deployment/task-policies.ts` exists only in a stack that uses policies. Once it has left the code, it has no cluster.
  const records = changes.filter((one) => triggersOf(one).some((side) => "policies" in side));
  const record =
    records.find((one) => one.cluster === cluster) ?? records.find((one) => one.cluster === undefined);
  const uploads = changes.filter((one) => one.cluster === cluster && uploadsAmendments(one));
  const isUploaded = uploads.some((one) => changedTriggers(one).includes("amendments"));
  if (record?.action === undefined && !isUploaded) return [];
  const [before, after] = record === undefined ? [] : triggersOf(record).map(policiesIn);
  const addresses = addressesOf(
    record,
    ...uploads.filter((one) => changedTriggers(one).join() === "amendments"),
  );
  const own = tasks.all.filter(({ resource }) => resource.cluster === cluster && resource.after);
  const isInState = (name: string) => tasks.teardownOf(name, cluster)?.before !== undefined;
  // A deploy removes the record first, and creates it last.
  const isRecordLost =
    before === undefined &&
    (!isUploaded ||
      changes.some(({ isTainted }) => isTainted) ||
      own.some(({ name, resource }) => !resource.before && isInState(name)));
  const partsOf = (name: string): Parts => {
    const now = after?.get(name) ?? {};
    const declarations = tasks.declaredOn(cluster);
    const old = declarations ? declarations.get(name)?.policy : before?.get(name);
    if (declarations ? !declarations.has(name) : !isInState(name)) return { texts: [] };
    if (declarations || !isRecordLost)
      return parts(
        old ?? {},
        now,
        after !== undefined && (before !== undefined || old?.keepsFormer === true),
      );
    const text = `protection ${now.mode} afterwards; the current mode is not known`;
    return { texts: isUploaded && now.mode ? [text] : [] };
  };
  return own.flatMap(({ name, amendment }) => {
    const declared = isUploaded ? tasks.declaredOn(cluster)?.get(name) : undefined;
    const { texts, ...flags } = partsOf(name);
    const detail = [...texts, ...addressParts(declared, amendment)].join("; ");
    return detail === "" ? [] : ({ name, cluster, action: "change", detail, addresses, ...flags } as const);
  });
}

/** Only the masters know whether a service has a fixed address now. */
function addressParts(old: Declaration | undefined, now: Amendment): string[] {
  if (old === undefined || (old.address === undefined) === (now.address === undefined)) return [];
  return [
    now.address ? "gets a fixed address" : "loses its fixed address, so restart its clients afterwards",
  ];
}

/** @param hasLinks whether the links of both are known; a stack without policies records none */
function parts(old: Policy, now: Policy, hasLinks: boolean): Parts {
  // An unprotected task has no `clusterAccess`.
  const isComparable = hasLinks && (old.mode === undefined) === (now.mode === undefined);
  const texts = old.mode === now.mode ? [] : [`protection from ${old.mode ?? "off"} to ${now.mode ?? "off"}`];
  if (!isComparable) return { texts };
  const removed = difference("removes", old, now);
  texts.push(...difference("adds", now, old), ...removed);
  return removed.length > 0 ? { texts, removes: true } : { texts };
}

function policiesIn({ policies }: Texts): Policies | undefined {
  return policies === undefined ? undefined : new Map(JSON.parse(policies) as [string, Policy][]);
}

function difference(verb: string, policy: Policy, other: Policy): string[] {
  const known = new Set(permissionsOf(other));
  const rest = permissionsOf(policy).filter((one) => !known.has(one));
  return rest.length === 0 ? [] : [`${verb} ${rest.join(", ")}`];
}

function permissionsOf({ links = [], networks = [], access = [], isOffline }: Policy): string[] {
  return [
    ...links.map(({ to, port, protocol }) => `link ${to}:${port}${protocol === "udp" ? "/udp" : ""}`),
    ...networks.map((name) => `network ${name}`),
    ...access.map((name) => `ClusterAccess.${name.toUpperCase()}`),
    ...(isOffline ? [] : ["access to the internet"]),
  ];
}
