import type { MonitoringProps } from "../../lib/monitoring/monitoring-props";
import { watchedOwnTasks } from "../../lib/monitoring/own-tasks";
import { type WatchedTask, watchedTasks } from "../../lib/monitoring/watched-tasks";
import { importedCluster, testStack } from "../support/stacks";

export const AGENTS = ["10.0.16.4", "10.0.16.5", "10.0.32.4"] as const;
export const MASTERS = ["10.0.0.4", "10.0.0.20", "10.0.0.36"] as const;

/** Values by their series, like `up{job="web"}`. */
export type Series = Record<string, number>;

/** Something that Prometheus scrapes; without series, it does not answer. */
export interface Target {
  readonly job: string;
  readonly instance: string;
  readonly series?: Series;
}

const MIB = 2 ** 20;

/** A small application, with the agent, the CPUs and the MiB that each task uses and reserves. */
const APPLICATION = [
  { taskName: "db", replicas: 1, needs: [], agent: 0, cpus: [0.12, 0.5], memory: [505, 512] },
  { taskName: "api", replicas: 2, needs: ["db"], agent: 1, cpus: [0.08, 0.2], memory: [140, 256] },
  { taskName: "web", replicas: 1, needs: ["api"], agent: 2, cpus: [0.02, 0.2], memory: [61, 768] },
] as const;

/** The state of a cluster as Prometheus sees it, which a test changes. The names are those that `machines/agent/metrics` serves. */
export class ClusterModel {
  /** `silent` ones are in DNS but do not answer; `gone` ones are not in DNS. */
  public readonly agents = new Map<string, "up" | "silent" | "gone">(AGENTS.map((agent) => [agent, "up"]));
  public readonly masters: Map<string, "leads" | "follows" | "down">;
  public readonly props: MonitoringProps;
  public readonly tasks: readonly WatchedTask[];
  /** Copies in DNS, by task. */
  public readonly running: Record<string, number>;
  /** Series that are added or replaced, by the address of an agent, or by the job of another target; undefined takes one away. */
  public readonly changed: Record<string, Record<string, number | undefined>> = {};
  /** Jobs whose targets do not answer. */
  public readonly silent = new Set<string>();
  /** Part of the requests to the route that fail. */
  public failing = 0;
  private readonly responses = { ok: 0, failed: 0, at: 0 };

  /** @param begin time at which all is well, in seconds since 1970 */
  constructor(
    masterCount = 1,
    private readonly begin = 0,
  ) {
    this.responses.at = begin;
    this.masters = new Map(
      MASTERS.slice(0, masterCount).map((one, index) => [one, index ? "follows" : "leads"]),
    );
    const cluster = importedCluster(testStack(), {
      clusterName: "notes",
      agentCount: AGENTS.length,
    });
    this.props = { cluster, alerts: {} } as MonitoringProps;
    const specs = APPLICATION.map((task) => ({
      ...task,
      links: task.needs.map((taskName) => ({ taskName, port: 1 })),
    }));
    this.tasks = watchedTasks([...specs, ...watchedOwnTasks(this.props)], specs);
    this.running = Object.fromEntries(this.tasks.map(({ taskName, copies }) => [taskName, copies]));
  }

  /** Changes series of a target. */
  public set(target: string, series: Record<string, number | undefined>): void {
    this.changed[target] = { ...this.changed[target], ...series };
  }

  /** The targets at a time, in seconds since 1970. */
  public targets(now: number): Target[] {
    const requests = 4 * (now - this.responses.at);
    this.responses.ok += requests * (1 - this.failing);
    this.responses.failed += requests * this.failing;
    this.responses.at = now;
    const target = (job: string, instance: string, answers: boolean, series: Series): Target => {
      const entries = Object.entries({ ...series, ...this.changed[instance] }).filter(
        ([, value]) => value !== undefined,
      );
      return { job, instance, series: answers ? (Object.fromEntries(entries) as Series) : undefined };
    };
    const single = (job: string, series: Series) => target(job, job, !this.silent.has(job), series);
    const agents = [...this.agents].filter(([, state]) => state !== "gone");
    return [
      ...agents.map(([agent, state]) =>
        target("agent-metrics", agent, state === "up", this.ofAgent(agent, now)),
      ),
      single("masters", this.ofMasters(now, agents.length)),
      single("monitoring-alerts", {
        'alertmanager_notifications_failed_total{integration="email",receiver_name="mail"}': 0,
      }),
      ...(this.running["monitoring-alerts"] === 2 ? [target("monitoring-alerts", "second", true, {})] : []),
    ];
  }

  /** Copies in DNS, with the exporters of the agents. */
  public get listed(): Record<string, number> {
    return {
      ...this.running,
      "agent-metrics": [...this.agents.values()].filter((state) => state !== "gone").length,
    };
  }

  private ofMasters(now: number, agents: number): Series {
    const entries = [...this.masters].flatMap(([master, state]) =>
      labelled(`master="${master}"`, {
        mesos_up: state === "down" ? 0 : 1,
        ...(state !== "down" && {
          mesos_master_elected: state === "leads" ? 1 : 0,
          mesos_master_slaves_active: state === "leads" ? agents : 0,
          mesos_master_uptime_secs: now - this.begin + 400_000,
          mesos_system_load_1min: 0.3,
          mesos_system_cpus_total: 2,
        }),
      }).concat(
        state === "down"
          ? []
          : labelled(`master="${master}",name="report"`, {
              mesos_job_running: 0,
              mesos_job_failed: 0,
              mesos_job_late: 0,
              mesos_job_succeeded_timestamp_seconds: this.begin - 36_000,
              mesos_job_due_timestamp_seconds: this.begin + 50_400,
            }),
      ),
    );
    return Object.fromEntries(entries);
  }

  private ofAgent(agent: string, now: number): Series {
    const index = Math.max(0, (AGENTS as readonly string[]).indexOf(agent));
    const own = `agent="${agent}"`;
    const route = `${own},route="notes.example.com",task="web"`;
    const others = [...new Map<string, string>([...this.agents, ...this.masters]).values()].filter((state) =>
      /up|leads|follows/.test(state),
    );
    const seconds = now - this.begin;
    return Object.fromEntries([
      [`agent_address{address="${agent}"}`, 1],
      ['node_cpu_seconds_total{cpu="0",mode="idle"}', (0.8 - 0.15 * index) * seconds + 9],
      ['node_cpu_seconds_total{cpu="0",mode="user"}', (0.2 + 0.15 * index) * seconds + 9],
      ...labelled("", {
        node_memory_MemTotal_bytes: 8192 * MIB,
        node_memory_MemAvailable_bytes: (5600 - 900 * index) * MIB,
      }),
      ["node_boot_time_seconds", this.begin - 400_000],
      ...labelled('fstype="ext4"', {
        node_filesystem_size_bytes: 100,
        node_filesystem_free_bytes: 70,
        node_filesystem_avail_bytes: 70,
      }),
      ...labelled(own, {
        mesos_up: 1,
        weave_connected_peers: others.length - 1,
        mesos_router_up: 1,
        mesos_slave_tasks_running: 8,
        mesos_slave_executors_running: 8,
        mesos_slave_executors_registering: 0,
        // with the executors, more than the agent has
        mesos_slave_cpus_total: 2,
        mesos_slave_cpus_used: 2.4 - 0.2 * index,
        mesos_slave_mem_total: 6912,
        mesos_slave_mem_used: 3712,
      }),
      [`mesos_route_responses_total{${route},code="2xx"}`, this.responses.ok],
      [`mesos_route_responses_total{${route},code="5xx"}`, this.responses.failed],
      ...labelled(route, {
        mesos_route_response_seconds: 0.023,
        mesos_route_certificate_end_seconds: this.begin + 60 * 86_400,
      }),
      ...(index > 0
        ? []
        : labelled(`${own},volume="db-data"`, {
            mesos_volume_present: 1,
            mesos_volume_used_bytes: 4096 * MIB,
            mesos_volume_free_bytes: 6144 * MIB,
            mesos_volume_backup_failed: 0,
            mesos_volume_backup_timestamp_seconds: this.begin - 36_000,
          })),
      ...APPLICATION.filter((task) => task.agent === index && this.running[task.taskName] !== 0).flatMap(
        ({ taskName, cpus, memory }) =>
          labelled(`${own},task="${taskName}",copy="1",version="1"`, {
            mesos_task_deployed_seconds: this.begin - 7_200 * (1 + index),
            mesos_task_started_seconds: this.begin - 7_200 * (1 + index) + 20,
            mesos_task_cpu_seconds_total: cpus[0] * seconds,
            mesos_task_cpus_reserved: cpus[1],
            mesos_task_memory_bytes: memory[0] * MIB,
            mesos_task_memory_reserved_bytes: memory[1] * MIB,
          }),
      ),
    ]);
  }
}

function labelled(labels: string, values: Series): [string, number][] {
  return Object.entries(values).map(([name, value]) => [labels === "" ? name : `${name}{${labels}}`, value]);
}
