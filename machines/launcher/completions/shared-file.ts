/** The file that Mesos serves to the other masters and to agents: a line of JSON with the completions, and then their metrics. */
import { parseJson } from "../../runtime/model/definition";
import type { Paths } from "../../runtime/model/paths";
import type { Host } from "../../runtime/system/ports";
import { otherMasters } from "../daemon/poll";
import type { Service } from "../model/declared";
import type { Shared } from "./rules";

/** Its name at `/assets`. */
export const COMPLETIONS_ASSET = "cdktf-mesos-completions";

export const sharedFile = ({ run }: Paths): string => `${run}/completions`;

/** The endpoints of the other masters that have such a file. */
export function otherLaunchers(host: Host): string[] {
  if (host.files.read(`${host.paths.root}/etc/launchers`)?.trim() === "1") return [];
  return otherMasters(host);
}

/** Fetches the file from these masters. An entry is undefined if its master does not serve it. */
export function fetchShared({ mesos }: Host, masters: readonly string[]): Promise<(string | undefined)[]> {
  return Promise.all(masters.map((one) => mesos.read(one, `/assets/${COMPLETIONS_ASSET}`)));
}

/** @param master the address of this one */
export function sharedText(services: readonly Service[], master: string): string {
  const all = services.map((service) => ({ ...service, shared: sharedOf(service) }));
  const metrics = all.map(({ name, installed, shared }) => {
    // The alerts excuse these replicas, so one that should serve requests does not count.
    const routed = new Set(installed.flatMap(({ id, isRouted }) => (isRouted ? id : [])));
    const count = shared.filter(({ id, completion }) => completion.holds && !routed.has(id)).length;
    return `mesos_service_completed_replicas{master="${master}",name="${name}"} ${count}\n`;
  });
  return `${JSON.stringify(all.flatMap(({ shared }) => shared))}\n${metrics.join("")}`;
}

/** Empty if the master has not answered. */
export function parseShared(text: string | undefined): Shared[] {
  const shared = parseJson<Shared[]>(text?.split("\n", 1)[0]);
  return Array.isArray(shared) ? shared : [];
}

function sharedOf({ wanted, installed }: Service): Shared[] {
  const completions = new Map(installed.map(({ id, completion }) => [id, completion]));
  return wanted.flatMap(({ id, replica, hash, declaredAt }) => {
    const completion = completions.get(id);
    return completion === undefined ? [] : { id, replica, hash, declaredAt, completion };
  });
}

type SharedTopic = "canaries" | "jobs" | "removals" | "scales";

/** A further line of the file. It is empty without entries. */
export function sharedLine(topic: SharedTopic, entries: readonly unknown[]): string {
  return entries.length === 0 ? "" : `${topic} ${JSON.stringify(entries)}\n`;
}

/** The entries in that line of all other masters that answer. */
export async function queryOthers<Entry>(host: Host, topic: SharedTopic): Promise<Entry[]> {
  const lines = (await fetchShared(host, otherLaunchers(host))).flatMap((text = "") => text.split("\n"));
  const own = lines.filter((line) => line.startsWith(`${topic} `));
  return own.flatMap((line) => parseJson<Entry[]>(line.slice(topic.length)) ?? []);
}
