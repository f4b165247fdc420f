import { spawnSync } from "node:child_process";

import { rules } from "../../lib/monitoring/rules/rules";
import { Sandbox } from "../rootfs/sandbox";
import type { ClusterModel } from "./cluster-model";

/** Events on a cluster, and the alerts that they must raise. Times are in seconds. */
export interface Story {
  readonly events: readonly (readonly [time: number, change: (cluster: ClusterModel) => void])[];
  readonly end: number;
  /** By `NAME WHO`: it fires from the first time at the latest, without a break, and no longer at the second. No other alert fires. */
  readonly alerts: Readonly<Record<string, readonly [by: number, over: number]>>;
  /** Time between scrapes, and between evaluations. @default 10 */
  readonly step?: number;
  /** More checks of `promtool test rules`. */
  readonly checks?: { readonly alerts?: readonly object[]; readonly queries?: readonly object[] };
}

/** A check of promtool that a query has these values at a time, by their labels. */
export function results(expr: string, time: number, values: Readonly<Record<string, number>>): object {
  const samples = Object.entries(values).map(([labels, value]) => ({ labels, value }));
  return { expr, eval_time: `${time}s`, exp_samples: samples };
}

/** Plays a story with `promtool test rules`, and returns "passed" or what went wrong. */
export function play(cluster: ClusterModel, story: Story): string {
  const interval = `${story.step ?? 10}s`;
  const test = {
    interval,
    input_series: inputSeries(cluster, story),
    alert_rule_test: story.checks?.alerts,
    promql_expr_test: [...alertChecks(story), ...(story.checks?.queries ?? [])],
  };
  return promtool(["test", "rules", "test.yml"], {
    "rules.yml": rules(
      cluster.tasks,
      [...cluster.masters.keys()].some((one) => cluster.agents.has(one)),
    ),
    "test.yml": { rule_files: ["rules.yml"], evaluation_interval: interval, tests: [test] },
  });
}

/** Runs promtool among files, and returns "passed" or its output. */
export function promtool(args: readonly string[], files: Readonly<Record<string, unknown>>): string {
  const sandbox = new Sandbox();
  for (const [name, content] of Object.entries(files)) sandbox.write(name, JSON.stringify(content));
  const { stdout, stderr, status } = spawnSync("promtool", args, {
    cwd: sandbox.directory,
    encoding: "utf8",
  });
  sandbox.remove();
  return status === 0 ? "passed" : stdout + stderr;
}

function alertChecks({ alerts, end, step = 10 }: Story): object[] {
  const selector = (alert: string) => `{alertname="${alert.split(" ")[0]}",who="${alert.split(" ")[1]}"}`;
  const over = (fold: string) => `${fold}_over_time(alert:fired:seconds[${end}s])`;
  const breaks = `(${over("max")} - ${over("min")}) / ${step} + 1 - ${over("count")}`;
  return [
    results(breaks, end, Object.fromEntries(Object.keys(alerts).map((alert) => [selector(alert), 0]))),
    ...Object.entries(alerts).flatMap(([alert, [by, gone]]) => {
      const firing = `count(ALERTS${selector(alert).replace("}", ',alertstate="firing"}')})`;
      return [results(firing, by, { "{}": 1 }), results(firing, gone, {})];
    }),
  ];
}

function inputSeries(cluster: ClusterModel, { events, end, step = 10 }: Story): object[] {
  const samples = new Map<string, number[]>();
  const count = Math.floor(end / step) + 1;
  for (let index = 0; index < count; index++) {
    const now = index * step;
    for (const [time, change] of events) if (time <= now && time > now - step) change(cluster);
    const add = (series: string, value: number) => {
      if (!samples.has(series)) samples.set(series, []);
      (samples.get(series) as number[])[index] = value;
    };
    for (const [task, copies] of Object.entries(cluster.listed))
      add(`prometheus_sd_discovered_targets{name="scrape",config="${task}"}`, copies);
    for (const { job, instance, series } of cluster.targets(now)) {
      const own = `{job="${job}",instance="${instance}"`;
      add(`up${own}}`, series === undefined ? 0 : 1);
      for (const [name, value] of Object.entries(series ?? {}))
        add(name.includes("{") ? name.replace("{", `${own},`) : `${name}${own}}`, value);
    }
  }
  // as after a scrape: a series that has just ended is marked as stale
  const text = (values: number[], index: number) =>
    values[index]?.toFixed(2) ?? (index - 1 in values ? "stale" : "_");
  return [...samples].map(([series, values]) => ({
    series,
    values: Array.from({ length: count }, (_, index) => text(values, index)).join(" "),
  }));
}
