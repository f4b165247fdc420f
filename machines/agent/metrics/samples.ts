/** Turns the responses of Mesos, Weave and Linux into lines for Prometheus. `labels` is a text such as `agent="10.0.1.7"`. */

/** A line for each value that is a number. */
export function samples(prefix: string, labels: string, values: Readonly<Record<string, unknown>>): string[] {
  const numbers = Object.entries(values).filter(([, value]) => Number.isFinite(value));
  return numbers.map(([name, value]) => `${prefix}_${name}{${labels}} ${value}`);
}

/** @param snapshot `/metrics/snapshot` of a master or an agent, if that answers */
export function mesosSamples(labels: string, snapshot: object | undefined): string[] {
  // Metrics with a longer name are about single frameworks, or are statistics of others.
  const overall = Object.entries(snapshot ?? {})
    .filter(([name]) => /^(?:master|slave|system)\/[a-z0-9_]+$/.test(name))
    .map(([name, value]) => [name.replace("/", "_"), value]);
  return samples("mesos", labels, { up: snapshot === undefined ? 0 : 1, ...Object.fromEntries(overall) });
}

export interface WeaveReport {
  readonly Router?: {
    /** They include the router itself. */
    readonly Peers?: readonly unknown[] | null;
    readonly Connections?: readonly { readonly State: string }[] | null;
  };
}

/** A Weave that does not run connects nothing. */
export function weaveSamples(labels: string, report: WeaveReport | undefined): string[] {
  const connected = report?.Router?.Connections?.filter(({ State }) => State === "established");
  const peers = report && (report.Router?.Peers?.length ?? 0);
  return samples("weave", labels, { peers, connected_peers: connected?.length ?? 0 });
}

/** The part of their common limit that all tasks use, without the cache. The texts are `memory.max` and `memory.stat` of their cgroup. */
export function memorySamples(labels: string, max = "", stat = ""): string[] {
  const used = [...stat.matchAll(/^(?:anon|shmem) (\d+)$/gm)].reduce(
    (sum, [, bytes]) => sum + Number(bytes),
    0,
  );
  return Number(max) > 0 ? [`mesos_tasks_memory_ratio{${labels}} ${(used / Number(max)).toFixed(3)}`] : [];
}
