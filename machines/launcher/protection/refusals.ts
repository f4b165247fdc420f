/** Turns the packets that agents have refused into sentences with their fix. */
import {
  accessAdvice,
  accessFor,
  hasAccess,
  linkAdvice,
  outcomeOf,
} from "../../../lib/contracts/policy-advice";
import { isOnHost, type Member, type Policies } from "../../runtime/feed/network-tables";
import { parseJson } from "../../runtime/model/definition";
import type { Host, Store } from "../../runtime/system/ports";
import { VISITOR } from "./members";
import type { PolicyLink } from "./policies";

/** A connection that a task has tried, and that nothing declares. */
export interface Refusal {
  /** The service or job that has tried it. */
  readonly service: string;
  /** The service that it has tried to reach, unless it was a machine. */
  readonly to?: string;
  /** Whether that service listens on its agent's network. */
  readonly isHostPort?: boolean;
  readonly address: string;
  readonly protocol: PolicyLink["protocol"];
  readonly port: number;
  /** When it last tried, by the clock of an agent. */
  readonly time: number;
}

/** How long a task may go on using an address that another one has got: DNS and its cache take that long. */
const STALE_NAME_SEC = 10;

const LINE = /^refused:([a-z][a-z0-9-]*) (to_task|to_machine|from_task) ([\d.]+) (tcp|udp) (\d+) (\d+)$/;

/** Reads the lines `refused:SERVICE SET ADDRESS PROTOCOL PORT TIME` of an agent. Addresses that no task has are left out. */
export function refusalsIn(report: string, members: readonly Member[]): Refusal[] {
  return report.split("\n").flatMap((line): Refusal[] => {
    const [, own, set, address = "", protocol, ...numbers] = LINE.exec(line) ?? [];
    if (own === undefined) return [];
    const [port = 0, time = 0] = numbers.map(Number);
    const other = members.find(
      (one) => one.address === address && (!isOnHost(one) || one.hostPorts?.includes(port)),
    );
    const tried = { address, protocol: protocol as Refusal["protocol"], port, time };
    if (set === "to_machine") return [{ service: own, to: other?.service, isHostPort: true, ...tried }];
    if (other === undefined || other.service === VISITOR) return [];
    if (set === "from_task")
      return time + 1 < other.startedAt ? [] : [{ service: other.service, to: own, ...tried }];
    return time < other.startedAt + STALE_NAME_SEC ? [] : [{ service: own, to: other.service, ...tried }];
  });
}

/** Whether it is declared by now. The first packets of a new task, too, can come before the rules that allow them. */
export function isDeclared({ service, to, protocol, port }: Refusal, policies: Policies): boolean {
  const own = policies.get(service) ?? {};
  const { mode, links = [], networks = [] } = own;
  if (to === undefined) return mode === undefined || hasAccess(own, port);
  const other = policies.get(to) ?? {};
  return (
    (mode === undefined && other.mode === undefined) ||
    links.some((link) => link.to === to && link.protocol === protocol && link.port === port) ||
    networks.some((name) => other.networks?.includes(name))
  );
}

/** Whether the rules drop it, and do not only report it. */
export function isDropped({ service, to, isHostPort, port }: Refusal, policies: Policies): boolean {
  const from = policies.get(service) ?? {};
  if (to === undefined) return from.mode === "enforce";
  return outcomeOf(from, policies.get(to) ?? {}, isHostPort === true ? port : undefined) === "dropped";
}

/** Such as `db:5432`. */
export function targetOf({ to, address, protocol, port }: Refusal): string {
  return `${to ?? address}:${port}${protocol === "udp" ? " (UDP)" : ""}`;
}

/** Such as `web tried db:5432, which it does not link to; add to its links: …`. */
export function refusalText(refusal: Refusal, policies: Policies): string {
  const { service, to, protocol, port } = refusal;
  const from = policies.get(service) ?? {};
  const tried = `${service} tried ${targetOf(refusal)}`;
  const passed = isDropped(refusal, policies) ? "" : " (only reported)";
  if (to === undefined)
    return `${tried}, a port of the cluster itself${passed}; if it needs that, ${accessAdvice(from, accessFor(port))}`;
  const advice = linkAdvice(from, policies.get(to) ?? {}, { to, protocol, port });
  return `${tried}, which it does not link to${passed}; ${advice}`;
}

/** The refusals of the last hour, which the launcher's process stores for `status`. */
export type StoredRefusal = Refusal & { readonly text: string; readonly isDropped: boolean };

export const refusalsFile = ({ paths }: Pick<Host, "paths">): string => `${paths.run}/refusals.json`;

export function readRefusals(host: Store): StoredRefusal[] {
  return parseJson<StoredRefusal[]>(host.files.read(refusalsFile(host))) ?? [];
}

/** The dropped connections of a service or a job, which may be why it fails. */
export function droppedOf(host: Store, name: string): StoredRefusal[] {
  return readRefusals(host).filter((one) => one.service === name && one.isDropped);
}
