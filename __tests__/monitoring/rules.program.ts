import { prometheusConfig } from "../../lib/monitoring/scrape-config";
import { ALL_ALERTS, rules } from "../../lib/monitoring/rules/rules";
import { testWith } from "../rootfs/test-with";
import { AGENTS, ClusterModel, MASTERS } from "./cluster-model";
import { play, promtool, results, type Story } from "./promtool";

const [FIRST, SECOND, THIRD] = AGENTS;
const [MASTER, FOLLOWER] = MASTERS;

/** Seconds of 4 minutes that are left for an alert, after 20 to notice a change and 35 for Alertmanager. */
const IN_TIME = 180;

const copy = (agent: string, task: string, version = 1) =>
  `{agent="${agent}",task="${task}",copy="1",version="${version}"}`;
const volume = (name: string) => `mesos_volume_${name}{agent="${FIRST}",volume="db-data"}`;
const job = (name: string) => `mesos_job_${name}{master="${MASTER}",name="report"}`;
const certificate = (route: string) =>
  `mesos_route_certificate_end_seconds{agent="${FIRST}",route="${route}",task="web"}`;
const FAILED_MAILS = 'alertmanager_notifications_failed_total{integration="email",receiver_name="mail"}';

type Change = Story["events"][number][1];

const runs =
  (copies: Record<string, number>, failing?: number): Change =>
  (cluster) => {
    Object.assign(cluster.running, copies);
    cluster.failing = failing ?? cluster.failing;
  };
const agentIs =
  (agent: string, state: "up" | "silent" | "gone"): Change =>
  (cluster) =>
    void cluster.agents.set(agent, state);
const masterIs =
  (master: string, state: "leads" | "follows" | "down"): Change =>
  (cluster) =>
    void cluster.masters.set(master, state);
const sets =
  (target: string, series: Record<string, number | undefined>): Change =>
  (cluster) =>
    cluster.set(target, series);
const disk = (free: number) => ({
  'node_filesystem_free_bytes{fstype="ext4"}': free,
  'node_filesystem_avail_bytes{fstype="ext4"}': free,
});

/** Takes back all changes of series. */
const repairs: Change = (cluster) => {
  for (const target of Object.keys(cluster.changed)) cluster.changed[target] = {};
  cluster.silent.clear();
};

const texts = (alertname: string, time: number, who: string, annotations: object) => ({
  alertname,
  eval_time: `${time}s`,
  exp_alerts: [{ exp_labels: { who, severity: "critical" }, exp_annotations: annotations }],
});

const STORIES: Readonly<Record<string, Story & { readonly masters?: number }>> = {
  "a stopped database, without the services and requests that fail with it": {
    events: [
      // Prometheus has only just started, and has not found all agents
      [0, agentIs(THIRD, "gone")],
      [20, agentIs(THIRD, "up")],
      [60, runs({ db: 0 }, 1)],
      [90, runs({ api: 0 })],
      [400, runs({ db: 1 })],
      // it has waited long for its restart
      [600, runs({ api: 2 }, 0)],
    ],
    end: 800,
    alerts: { "CopiesMissing db": [60 + IN_TIME, 540] },
    checks: {
      alerts: [
        texts("CopiesMissing", 240, "db", {
          summary: "db is down",
          since: "Jan 1 00:01 UTC",
          affects: "api, web",
          next: "npx cdktf-mesos logs db",
          hint: "If somebody has stopped it: npx cdktf-mesos start db",
        }),
      ],
      // Mesos counts 2.4 of 2 CPUs there
      queries: [
        results(`round(100 * agent:cpus_reserved:ratio{agent="${FIRST}"})`, 30, {
          [`{agent="${FIRST}"}`]: 80,
        }),
      ],
    },
  },
  "a lost agent, without its tasks; and a service that fails much later": {
    events: [
      [60, agentIs(FIRST, "silent")],
      [60, runs({}, 1)],
      [130, agentIs(FIRST, "gone")],
      [130, runs({ db: 0, monitoring: 0, "monitoring-alerts": 1 })],
      [150, runs({ "monitoring-alerts": 2 })],
      [450, runs({ web: 0 })],
      [600, runs({ web: 1 })],
      [620, agentIs(FIRST, "up")],
      [760, runs({ db: 1, monitoring: 1 }, 0)],
    ],
    end: 1000,
    alerts: { [`AgentLost ${FIRST}`]: [60 + IN_TIME, 760], "CopiesMissing web": [590, 740] },
    checks: {
      alerts: [
        texts("AgentLost", 240, FIRST, {
          summary: `Agent ${FIRST} does not answer`,
          since: "Jan 1 00:01 UTC",
          next: "npx cdktf-mesos status",
          affects:
            "Its tasks move to other agents, if these have capacity. Tasks with these volumes are down until it is back: db-data",
          hint: "Start the machine. If it does not come back on AWS, replace it with: npx cdktf-mesos replace",
        }),
      ],
    },
  },
  "an agent whose Mesos has stopped, until another one replaces it": {
    events: [
      [60, sets(SECOND, { [`mesos_up{agent="${SECOND}"}`]: 0 })],
      [130, agentIs(SECOND, "gone")],
      [300, agentIs("10.0.16.9", "up")],
    ],
    end: 450,
    alerts: { [`AgentLost ${SECOND}`]: [60 + IN_TIME, 440] },
    checks: { queries: [results(`agent:up{agent="${SECOND}"}`, 320, {})] },
  },
  "the only master, without what follows from its loss and its return": {
    events: [
      [60, masterIs(MASTER, "down")],
      [100, runs({}, 1)],
      [170, (cluster) => void cluster.silent.add("masters")],
      [180, (cluster) => cluster.silent.clear()],
      [400, masterIs(MASTER, "leads")],
      // DNS has no tasks until the agents have registered again
      [400, runs({ db: 0, api: 0, web: 0 })],
      [420, runs({ db: 1, api: 2, web: 1 }, 0)],
    ],
    end: 640,
    alerts: { "NoLeader cluster": [60 + IN_TIME, 540] },
  },
  "nothing for a deploy with a new service and a large image, and for an update": {
    events: [
      [0, runs({ web: 0 })],
      [60, runs({ db: 0, api: 3 })],
      [60, sets(FIRST, { [`mesos_task_deployed_seconds${copy(FIRST, "db", 2)}`]: 50 })],
      [400, runs({ db: 1, web: 1, api: 2 })],
    ],
    end: 420,
    alerts: {},
  },
  "nothing for an agent that is replaced, and for the reboot of the only master": {
    events: [
      [60, runs({ db: 0 }, 1)],
      [100, agentIs(FIRST, "silent")],
      [120, agentIs(FIRST, "gone")],
      [500, agentIs("10.0.16.9", "up")],
      [620, runs({ db: 1 }, 0)],
      [700, masterIs(MASTER, "down")],
      [820, masterIs(MASTER, "leads")],
    ],
    end: 900,
    alerts: {},
  },
  "an agent and a master that do not come back, and a new service that never starts": {
    masters: 3,
    step: 60,
    events: [
      [0, runs({ web: 0 })],
      [60, masterIs(FOLLOWER, "down")],
      [1200, runs({ web: 1 })],
      [1260, agentIs(THIRD, "gone")],
      [1320, masterIs(FOLLOWER, "follows")],
      [2580, agentIs(THIRD, "up")],
    ],
    end: 2820,
    alerts: {
      "CopiesMissing web": [1080, 1380],
      [`MasterSilent ${FOLLOWER}`]: [1020, 1500],
      "AgentsMissing cluster": [2520, 2760],
    },
  },
  "failures that nobody would notice": {
    step: 120,
    events: [
      [120, sets(FIRST, { [volume("free_bytes")]: 1e8, [volume("backup_failed")]: 1 })],
      [120, sets(FIRST, { [certificate("a.example.com")]: 13 * 86_400, [certificate("b.example.com")]: 0 })],
      [120, sets(SECOND, { ...disk(10), node_memory_MemAvailable_bytes: 1e8 })],
      // a folder on that disk
      [120, sets(SECOND, { [`mesos_volume_used_bytes{agent="${SECOND}",volume="folder"}`]: 90 })],
      [120, sets(SECOND, { [`mesos_volume_free_bytes{agent="${SECOND}",volume="folder"}`]: 10 })],
      [120, sets(THIRD, { [`mesos_volume_present{agent="${THIRD}",volume="lost"}`]: 0 })],
      [120, sets("masters", { [job("failed")]: 1, [job("due_timestamp_seconds")]: 0 })],
      // none of them seems to be over while its machine is away
      [2400, agentIs(FIRST, "gone")],
      [3000, agentIs(FIRST, "up")],
      [3960, repairs],
    ],
    end: 4320,
    alerts: {
      "VolumeFillsUp db-data": [600, 4320],
      "BackupFailed db-data": [2040, 4320],
      "VolumeMissing lost": [1200, 4320],
      "CertificateExpires a.example.com": [600, 4320],
      "CertificateMissing b.example.com": [3840, 4320],
      [`DiskFillsUp ${SECOND}`]: [600, 4320],
      [`MemoryRunsOut ${SECOND}`]: [600, 4320],
      "JobFailed report": [360, 4320],
      "JobLate report": [840, 4320],
    },
  },
  "a volume that will be full tomorrow": {
    step: 600,
    events: [
      ...Array.from({ length: 24 }, (_, index) => {
        const used = 55 + index / 2;
        return [
          600 * index,
          sets(FIRST, { [volume("used_bytes")]: used, [volume("free_bytes")]: 100 - used }),
        ] as const;
      }),
      [14_400, repairs],
    ],
    end: 15_600,
    alerts: { "VolumeFillsUp db-data": [13_200, 15_600] },
  },
  "tasks, routers and networks that misbehave, and mails that fail": {
    step: 30,
    events: [
      [60, runs({ api: 3 }, 0.2)],
      [
        60,
        sets(THIRD, {
          [`mesos_router_up{agent="${THIRD}"}`]: 0,
          [`weave_connected_peers{agent="${THIRD}"}`]: 1,
        }),
      ],
      [60, sets("monitoring-alerts", { [FAILED_MAILS]: 1 })],
      ...[60, 120, 180, 240].map(
        (time) => [time, sets(FIRST, { [`mesos_task_started_seconds${copy(FIRST, "db")}`]: time })] as const,
      ),
      [600, (cluster) => void cluster.silent.add("masters").add("monitoring-alerts")],
      [600, runs({}, 0)],
      [600, (cluster) => void (cluster.changed[THIRD] = {})],
      [1020, (cluster) => cluster.silent.clear()],
      [1320, runs({ api: 2 })],
    ],
    end: 2040,
    alerts: {
      "RequestsFail web": [330, 840],
      "Restarts db": [450, 2040],
      "TooManyCopies api": [1290, 1500],
      [`RouterDown ${THIRD}`]: [270, 780],
      [`WeaveDisconnected ${THIRD}`]: [390, 780],
      "MessagesFail mail": [180, 1140],
      "MastersNotMeasured cluster": [930, 1200],
      "NoAnswer monitoring-alerts": [930, 1200],
    },
    checks: {
      queries: [30, 300, 1200].map((time) =>
        results("count(ALERTS{alertname='Heartbeat'})", time, time === 300 ? {} : { "{}": 1 }),
      ),
    },
  },
};

describe("the rules of Prometheus", () => {
  for (const [name, story] of Object.entries(STORIES)) {
    testWith("promtool", `report ${name}`, () =>
      expect(play(new ClusterModel(story.masters), story)).toBe("passed"),
    );
  }

  testWith("promtool", "count a machine with both roles once", () => {
    const cluster = new ClusterModel(0);
    cluster.masters.set(FIRST, "leads");
    const connected = (peers: number) => sets(THIRD, { [`weave_connected_peers{agent="${THIRD}"}`]: peers });
    const story: Story = {
      step: 30,
      end: 780,
      alerts: { [`WeaveDisconnected ${THIRD}`]: [390, 780] },
      events: [
        [60, connected(1)],
        [600, connected(2)],
      ],
    };

    expect(play(cluster, story)).toBe("passed");
  });

  it("have a scenario for each alert, in which it begins and ends", () => {
    const told = Object.values(STORIES).flatMap(({ alerts }) =>
      Object.keys(alerts).map((alert) => alert.split(" ")[0]),
    );

    expect(new Set(told)).toEqual(new Set(ALL_ALERTS.map(({ name }) => name)));
  });

  testWith("promtool", "come with a configuration that Prometheus accepts", () => {
    const { tasks } = new ClusterModel();
    const files = {
      "prometheus.yml": prometheusConfig(tasks, { cluster: "notes" }),
      "rules.yml": rules(tasks),
    };

    expect(promtool(["check", "config", "prometheus.yml"], { ...files, "masters.json": [] })).toBe("passed");
  });
});
