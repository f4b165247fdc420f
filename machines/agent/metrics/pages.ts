/** Metrics of Mesos, its tasks, Weave, volumes, routes and jobs, in the format of Prometheus. */
import { MESOS_AGENT_PORT, MESOS_MASTER_PORT } from "../../../lib/contracts/ports";
import { cached } from "../../runtime/model/cached";
import { parseJson } from "../../runtime/model/definition";
import type { Web } from "../../runtime/system/ports";
import type { Machine } from "../machine";
import { memorySamples, mesosSamples, type WeaveReport, weaveSamples } from "./samples";
import { taskSamples } from "./task-samples";

/** Tasks may ask without a password. So that they cannot keep Mesos busy, an answer is used for this long. */
const FRESH_SEC = 5;
/** The time for Mesos and Weave, which are all queried at once. The shortest timeout of a node exporter is 5 seconds. */
const RESPONSE_SEC = 4;
/** The time for a script, which may hang on a broken disk. */
const SCRIPT_SEC = 8;

export interface MetricsMachine extends Pick<
  Machine,
  "root" | "address" | "masters" | "clock" | "files" | "processes"
> {
  readonly mesos: Pick<Machine["mesos"], "read">;
  readonly web: Web;
}

/** The text of each path: `/agent` has the metrics of this agent, and `/masters` those of all masters. */
export function metricsPages(machine: MetricsMachine): Map<string, () => Promise<string>> {
  // Prometheus wants all values of a metric together.
  const page = (sources: () => Promise<string[]>[]) =>
    cached(machine.clock, FRESH_SEC, async () => {
      const results = await Promise.allSettled(sources());
      const lines = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
      return `${lines.sort().join("\n")}\n`;
    });
  return new Map([
    ["/agent", page(() => agentSources(machine))],
    ["/masters", page(() => machine.masters.flatMap((master) => masterSources(machine, master)))],
  ]);
}

function agentSources(machine: MetricsMachine): Promise<string[]>[] {
  const labels = `agent="${machine.address}"`;
  const query = (path: string) => queryMesos(machine, `${machine.address}:${MESOS_AGENT_PORT}`, path);
  const cgroup = async (name: string) => machine.files.read(`${machine.root}/sys/fs/cgroup/mesos/${name}`);
  return [
    query("/metrics/snapshot").then((text) => mesosSamples(labels, parseJson(text))),
    Promise.all([query("/state"), query("/monitor/statistics")]).then(([state, usages]) =>
      taskSamples(labels, parseJson(state), parseJson(usages)),
    ),
    Promise.all([cgroup("memory.max"), cgroup("memory.stat")]).then((texts) =>
      memorySamples(labels, ...texts),
    ),
    queryWeave(machine).then((report) => weaveSamples(labels, report)),
    queryScript(machine, "bin/volumes", ["metrics"]),
    queryScript(machine, "router/bin/router-status", ["metrics", machine.address]),
  ];
}

function masterSources(machine: MetricsMachine, master: string): Promise<string[]>[] {
  const query = (path: string) => queryMesos(machine, `${master}:${MESOS_MASTER_PORT}`, path);
  return [
    query("/metrics/snapshot").then((text) => mesosSamples(`master="${master}"`, parseJson(text))),
    // Only masters with jobs, or with services that may complete, have these files.
    query("/assets/cdktf-mesos-jobs").then((text) => text?.match(/^mesos_job_.*/gm) ?? []),
    query("/assets/cdktf-mesos-completions").then((text) => text?.match(/^mesos_service_.*/gm) ?? []),
  ];
}

function queryMesos(machine: MetricsMachine, endpoint: string, path: string): Promise<string | undefined> {
  return within(machine, RESPONSE_SEC, machine.mesos.read(endpoint, path));
}

async function queryWeave({ web }: MetricsMachine): Promise<WeaveReport | undefined> {
  const url = "http://127.0.0.1:6784/report";
  const { ok, text } = await web({
    method: "GET",
    url,
    headers: { accept: "application/json" },
    limitSec: RESPONSE_SEC,
  });
  return ok ? parseJson<WeaveReport>(text) : undefined;
}

/** Only agents with volumes, or with a router, have these scripts. */
async function queryScript(
  machine: MetricsMachine,
  name: string,
  args: readonly string[],
): Promise<string[]> {
  const script = `${machine.root}/opt/cdktf-mesos/${name}`;
  if (!machine.files.exists(script)) return [];
  const run = machine.processes.run("timeout", [String(SCRIPT_SEC), script, ...args]);
  return (await within(machine, SCRIPT_SEC, run))?.stdout.match(/[^\n]+/g) ?? [];
}

function within<T>({ clock }: MetricsMachine, seconds: number, result: Promise<T>): Promise<T | undefined> {
  return new Promise((done, fail) => {
    const cancel = clock.after(seconds, () => done(undefined));
    void result.then(done, fail).then(cancel);
  });
}
