import { AGENT_STATE, MeasuredAgent, statistics } from "./measured-agent";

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

describe("tell-metrics", () => {
  let agent: MeasuredAgent;

  beforeEach(() => (agent = new MeasuredAgent()));
  afterEach(() => agent.remove());

  const lines = async (path: string) => (await agent.ask(path)).body.trim().split("\n");

  it("tells which masters answer, and their metrics, each metric's values together", async () => {
    const others = { ...SNAPSHOT, "master/elected": 0, "master/tasks_running": 0 };
    agent.serve({ "10.0.0.4:5050/metrics/snapshot": SNAPSHOT, "10.0.0.36:5050/metrics/snapshot": others });

    expect((await agent.ask("/masters")).head).toBe(
      "HTTP/1.1 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\nConnection: close",
    );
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

  it("tells the metrics of its own Mesos and Weave", async () => {
    const mesos = { "slave/registered": 1 };
    agent.serve({ "10.0.1.7:5051/metrics/snapshot": mesos, "http://127.0.0.1:6784/report": REPORT });

    expect(await lines("/agent")).toEqual([
      'mesos_slave_registered{agent="10.0.1.7"} 1',
      'mesos_up{agent="10.0.1.7"} 1',
      'weave_connected_peers{agent="10.0.1.7"} 1',
      'weave_peers{agent="10.0.1.7"} 3',
    ]);
  });

  it("tells what each task uses and has reserved, and when it was deployed and started", async () => {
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

  it("asks Mesos once, however many tasks ask", async () => {
    const url = "10.0.1.7:5051/metrics/snapshot";
    agent.serve({ [url]: { "slave/registered": 1 } });
    const first = await lines("/agent");

    expect(await lines("/agent")).toEqual(first);
    expect(agent.requests(url)).toBe(1);
  });

  it("says that neither answers, and knows nothing else", async () => {
    expect(await lines("/agent")).toEqual([
      'mesos_up{agent="10.0.1.7"} 0',
      'weave_connected_peers{agent="10.0.1.7"} 0',
    ]);
    expect((await agent.ask("/secrets")).head).toMatch(/^HTTP\/1.1 404 Not Found/);
  });
});
