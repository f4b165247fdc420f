/** Answers as dnsmasq does, from the files that `machines/agent/names` writes for it. */
import * as fs from "node:fs";
import * as net from "node:net";
import type { Answer } from "dns-packet";
import { attempt } from "../../../lib/contracts/attempt";
import { decode, encode, NXDOMAIN } from "../../mesos/dns/dns-server";

/** Time to live of the names of an agent and of an application, in seconds: `--local-ttl` of the real ones. */
export const TTL_SEC = { agent: 5, application: 2 };

/** One dnsmasq. */
export interface NameServer {
  /** Folder on the host with `hosts`, `servers` and perhaps `services`. */
  readonly folder: string;
  readonly ttl: number;
  /** Whether fixed addresses are translated. If not, it answers with the replicas in their place. */
  readonly hasFixedAddresses: boolean;
}

/** The answer to a query; undefined if it is for the next server. */
export function answerFromFiles(server: NameServer, message: Buffer): Buffer | undefined {
  const query = decode(message);
  const [question] = query?.questions ?? [];
  if (query === undefined || question === undefined) return undefined;
  const name = question.name.toLowerCase();
  const common = { name: question.name, ttl: server.ttl };
  const records = [
    ...addressesOf(server, name).map((data): Answer => ({
      ...common,
      type: net.isIPv6(data) ? "AAAA" : "A",
      data,
    })),
    ...servicesOf(server, name).map((data): Answer => ({ ...common, type: "SRV", data })),
  ];
  if (records.length === 0) return isOwn(server, name) ? encode(query, [], NXDOMAIN) : undefined;
  return encode(
    query,
    records.filter(({ type }) => type === question.type),
    0,
  );
}

function addressesOf(server: NameServer, name: string): string[] {
  const hosts = read(server, "hosts", " ");
  const of = (asked: string) => hosts.flatMap(([address = "", own]) => (own === asked ? [address] : []));
  const isFixed = (address: string) => /^(2[45]\d|10\.(19[2-9]|2\d\d))\./.test(address);
  return !server.hasFixedAddresses && of(name).some(isFixed) ? of(`tasks.${name}`) : of(name);
}

function servicesOf(server: NameServer, name: string) {
  return read(server, "services", /[=,]/)
    .filter(([, own]) => own === name)
    .map(([, , target = "", port, priority, weight]) => ({
      target,
      port: Number(port),
      priority: Number(priority),
      weight: Number(weight),
    }));
}

/** The longest domain that matches decides, and `#` stands for the next server. */
function isOwn(server: NameServer, name: string): boolean {
  const targets = new Map(read(server, "servers", "/").map(([, domain, target]) => [domain, target]));
  const above = [...name.matchAll(/\./g)].map(({ index }) => name.slice(index + 1));
  const match = [name, ...above.flatMap((one) => [`*.${one}`, one])].find((one) => targets.has(one));
  return match !== undefined && targets.get(match) !== "#";
}

/** The fields of each line of a file. */
function read({ folder }: NameServer, file: string, separator: string | RegExp): string[][] {
  const text = attempt(() => fs.readFileSync(`${folder}/${file}`, "utf8")) ?? "";
  return (text.match(/.+/g) ?? []).map((line) => line.split(separator));
}
