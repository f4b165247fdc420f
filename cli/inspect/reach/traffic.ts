import type { Block } from "../../../client/stacks/template";

/** Packets that a rule allows: their protocol and ports. */
export interface Traffic {
  /** `tcp`, `udp`, `icmp`, `esp`, another protocol's number, or `all`. */
  readonly protocol: string;
  readonly first: number;
  readonly last: number;
  /** Expression for the ports, if only Terraform knows them, like `var.ssh_port`. */
  readonly name?: string;
}

const PROTOCOLS: Readonly<Record<string, string>> = {
  "-1": "all",
  "1": "icmp",
  "6": "tcp",
  "17": "udp",
  "50": "esp",
};

/** Protocols that have ports. */
const WITH_PORTS = ["tcp", "udp"];

const LAST_PORT = 65_535;

/** Reads the traffic of a rule. Ports that only Terraform knows count as all ports. */
export function readTraffic({ protocol, from_port: from, to_port: to }: Block): Traffic {
  const name = PROTOCOLS[String(protocol)] ?? String(protocol);
  const all = { protocol: name, first: 0, last: LAST_PORT };
  if (!WITH_PORTS.includes(name)) return all;
  if (typeof from === "number" && typeof to === "number") return { protocol: name, first: from, last: to };
  return { ...all, name: [...new Set([from, to].map(expression))].join("-") };
}

/** Traffic that both allow; `undefined` if there is none. */
export function commonTraffic(a: Traffic, b: Traffic): Traffic | undefined {
  if (a.protocol === "all") return b;
  if (b.protocol === "all") return a;
  const [first, last] = [Math.max(a.first, b.first), Math.min(a.last, b.last)];
  if (a.protocol !== b.protocol || first > last) return undefined;
  const named = [a, b].find((one) => one.first === first && one.last === last && one.name !== undefined);
  return named ?? { protocol: a.protocol, first, last };
}

/** Whether `outer` allows everything that `inner` allows. */
export function coversTraffic(outer: Traffic, inner: Traffic): boolean {
  if (outer.protocol === "all") return true;
  return outer.protocol === inner.protocol && outer.first <= inner.first && inner.last <= outer.last;
}

/** `tcp 80`, `udp 6783-6784`, `tcp var.ssh_port`, `esp`, `all` */
export function trafficText({ protocol, first, last, name }: Traffic, tcp = "tcp"): string {
  if (!WITH_PORTS.includes(protocol)) return protocol;
  return `${protocol === "tcp" ? tcp : protocol} ${name ?? (first === last ? first : `${first}-${last}`)}`;
}

function expression(value: unknown): string {
  return String(value).replace(/^\$\{(.*)\}$/s, "$1");
}
