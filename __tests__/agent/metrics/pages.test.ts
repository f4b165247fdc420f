import { metricsPages } from "../../../machines/agent/metrics/pages";
import { TestHost } from "../../launcher/support/test-host";
import { AGENT_STATE, statistics } from "./agent-state";

const SNAPSHOT = {
  "master/elected": 1,
  "master/tasks_running": 17,
  "system/load_1min": 0.25,
  // about a single framework, and a statistic of another metric
  "master/frameworks/launcher/subscribed": 1,
  "allocator/mesos/allocation_run_ms/p99": 3.5,
};

const REPORT = {
  Router: { Peers: [{}, {}, {}], Connections: [{ State: "established" }, { State: "failed" }] },
};

/** An agent whose services answer only the given URLs. Those of Mesos are without the protocol, and its other URLs hang. */
class MeasuredAgent extends TestHost {
  public readonly asked: string[] = [];
  private answers: Readonly<Record<string, object | string>> = {};
  private readonly pages = metricsPages({
    root: "",
    address: "10.0.1.7",
    masters: ["10.0.0.4", "10.0.0.20", "10.0.0.36"],
    clock: this.clock,
    files: this.files,
    processes: this.processes,
    mesos: { read: async (endpoint, path) => this.answer(endpoint + path) ?? new Promise(() => undefined) },
    web: async ({ url }) => ({ ok: url in this.answers, text: this.answer(url) ?? "refused" }),
  });

  public serve(answers: typeof this.answers): void {
    this.answers = answers;
  }

  public ask = async (path: string) => (await this.pages.get(path)?.()) ?? "";

  private answer(url: string): string | undefined {
    this.asked.push(url);
    const answer = this.answers[url];
    return typeof answer === "object" ? JSON.stringify(answer) : answer;
  }
}

describe("the page of metrics", () => {
  let agent: MeasuredAgent;

  beforeEach(() => (agent = new MeasuredAgent()));

  const lines = async (path: string) => (await agent.clock.until(agent.ask(path))).trim().split("\n");

  it("shows which masters answer, and their metrics, each metric's values together", async () => {
    const others = { ...SNAPSHOT, "master/elected": 0, "master/tasks_running": 0 };
    agent.serve({ "10.0.0.4:5050/metrics/snapshot": SNAPSHOT, "10.0.0.36:5050/metrics/snapshot": others });

    expect(await lines("/masters")).toEqual([
      'mesos_master_elected{master="10.0.0.36"} 0',
      'mesos_master_elected{master="10.0.0.4"} 1',
      'mesos_master_tasks_running{master="10.0.0.36"} 0',
      'mesos_master_tasks_running{master="10.0.0.4"} 17',
      'mesos_system_load_1min{master="10.0.0.36"} 0.25',
      'mesos_system_load_1min{master="10.0.0.4"} 0.25',
      'mesos_up{master="10.0.0.20"} 0',
      'mesos_up{master="10.0.0.36"} 1',
      'mesos_up{master="10.0.0.4"} 1',
    ]);
  });

  it("shows the metrics of its own Mesos and Weave", async () => {
    const mesos = { "slave/registered": 1 };
    agent.serve({ "10.0.1.7:5051/metrics/snapshot": mesos, "http://127.0.0.1:6784/report": REPORT });

    expect(await lines("/agent")).toEqual([
      'mesos_slave_registered{agent="10.0.1.7"} 1',
      'mesos_up{agent="10.0.1.7"} 1',
      'weave_connected_peers{agent="10.0.1.7"} 1',
      'weave_peers{agent="10.0.1.7"} 3',
    ]);
  });

  it("shows each task's usage and reservation, and when it was deployed and started", async () => {
    agent.serve({ "10.0.1.7:5051/state": AGENT_STATE, "10.0.1.7:5051/monitor/statistics": statistics(0) });
    const own = (task: string) => `{agent="10.0.1.7",task="${task}",copy="2",version="20261221120000"}`;

    expect((await lines("/agent")).filter((line) => line.startsWith("mesos_task_"))).toEqual([
      `mesos_task_cpu_seconds_total${own("my-web")} 12.5`,
      `mesos_task_cpus_reserved${own("my-web")} 0.5`,
      `mesos_task_deployed_seconds${own("db")} 1797854400`,
      `mesos_task_deployed_seconds${own("my-web")} 1797854400`,
      `mesos_task_memory_bytes${own("my-web")} 52428800`,
      `mesos_task_memory_reserved_bytes${own("my-web")} 536870912`,
      `mesos_task_started_seconds${own("my-web")} 1797854410`,
    ]);
  });

  it("shows a replica once while its filler is still listed, and only a limit that is a number", async () => {
    const running = (id: string, mem: unknown) => ({
      id: `${id}-20261221120000`,
      state: "TASK_RUNNING",
      limits: { mem },
    });
    const tasks = [
      running("db-1", 2),
      running("db-1-fill", 1),
      running("web-1", "Infinity"),
      { id: "by hand" },
    ];
    const queued_tasks = [{ id: "new-1-20261221120000" }];
    agent.serve({ "10.0.1.7:5051/state": { frameworks: [{ executors: [{ tasks, queued_tasks }] }] } });

    expect(
      (await lines("/agent")).slice(0, -2).map((line) => line.replace(/\{.*task="(\w+)".*\}/, " $1")),
    ).toEqual([
      "mesos_task_deployed_seconds db 1797854400",
      "mesos_task_deployed_seconds new 1797854400",
      "mesos_task_deployed_seconds web 1797854400",
      "mesos_task_memory_limit_bytes db 2097152",
    ]);
  });

  it.each([
    ["1000\n", ['mesos_tasks_memory_ratio{agent="10.0.1.7"} 0.250']],
    ["max\n", []],
  ])("shows the memory of all tasks without the cache, under the limit %j", async (max, expected) => {
    agent.files.put("/sys/fs/cgroup/mesos/memory.max", max);
    agent.files.put("/sys/fs/cgroup/mesos/memory.stat", "anon 200\nfile 600\nshmem 50\ninactive_anon 9\n");

    expect((await lines("/agent")).filter((line) => line.includes("ratio"))).toEqual(expected);
  });

  it("has the metrics of jobs", async () => {
    agent.serve({ "10.0.0.4:5050/assets/cdktf-mesos-jobs": 'other\nmesos_job_failed{job="a"} 1\n' });

    expect((await lines("/masters")).filter((line) => !line.startsWith("mesos_up"))).toEqual([
      'mesos_job_failed{job="a"} 1',
    ]);
  });

  it("has those of the router, also while the script of volumes hangs", async () => {
    const [volumes, router] = ["/opt/cdktf-mesos/bin/volumes", "/opt/cdktf-mesos/router/bin/router-status"];
    for (const script of [volumes, router]) agent.files.put(script, "");
    const run = jest
      .spyOn(agent.processes, "run")
      .mockImplementation(async (_, args) =>
        args.includes(router)
          ? { code: 0, stdout: "mesos_router_up 1\n", stderr: "" }
          : new Promise(() => undefined),
      );

    expect(await lines("/agent")).toContain("mesos_router_up 1");
    expect(run.mock.calls).toEqual([
      ["timeout", ["8", volumes, "metrics"]],
      ["timeout", ["8", router, "metrics", "10.0.1.7"]],
    ]);
  });

  it("asks Mesos once in 5 seconds, however many tasks ask", async () => {
    const requests = () => agent.asked.filter((url) => url.endsWith("/snapshot")).length;
    await agent.clock.until(Promise.all([agent.ask("/agent"), agent.ask("/agent")]));
    await agent.clock.pass(4);
    await lines("/agent");
    expect(requests()).toBe(1);

    await agent.clock.pass(1);
    await lines("/agent");
    expect(requests()).toBe(2);
  });

  it.each([{}, { "10.0.1.7:5051/metrics/snapshot": "<html>", "10.0.1.7:5051/state": { frameworks: 1 } }])(
    "shows that neither Mesos nor Weave works if they answer %j",
    async (answers) => {
      agent.serve(answers as Record<string, object>);

      expect(await lines("/agent")).toEqual([
        'mesos_up{agent="10.0.1.7"} 0',
        'weave_connected_peers{agent="10.0.1.7"} 0',
      ]);
    },
  );
});
