import { readdirSync } from "node:fs";
import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import type { TerraformStack } from "cdktf";

import { RouteCertificate, TaskSecret } from "../../lib";
import { HostsStack, MesosStack, readContext, SockShopStack, StateLocation } from "../../lib/app";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { MesosTask } from "../../lib/workloads/mesos-task";
import type { MesosClusterAttributes } from "../../lib/cluster/imported/imported-cluster";
import { Monitoring } from "../../lib/monitoring/monitoring";
import type { MonitoringProps } from "../../lib/monitoring/monitoring-props";
import { sha256 } from "../../lib/contracts/hash";
import { SockShop } from "../../lib/sock-shop/sock-shop";
import { watchedTasks } from "../../lib/monitoring/watched-tasks";
import { reachability, reachText } from "../../cli/inspect/reach";
import { Sandbox } from "../rootfs/sandbox";
import { definitionsOf } from "../support/connecting";
import { importedCluster, testApp, testCluster, testStack } from "../support/stacks";
import { allResources, type Block, configurationOf, resourcesById } from "../support/template";
import { readTemplate } from "../support/terraform-template";

const SECRET = TaskSecret.fromParameter("/alerts");
const MAIL = { to: ["me@example.com"], sender: "shop@example.com", server: "smtp.example.com" };

/** The ways out of a cluster, besides those that all have. */
function waysOut(stack: TerraformStack): string[] {
  const ways = reachability(configurationOf(stack)).map(reachText);
  return ways.filter((way) => !/> [a-z-]+-(agents|masters)|tcp (80|443) /.test(way));
}

/** The definitions of all replicas of the tasks that watch a task `web`, by the name of the task. */
function tasksOf(
  props: Partial<MonitoringProps> = {},
  agents: Partial<MesosClusterAttributes> = { agentCount: 2 },
): Record<string, Block[]> {
  const stack = testStack();
  const cluster = importedCluster(stack, agents);
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27", ports: [81] });
  const tasks = [{ taskName: "web", copies: 1, metricsPort: 81 }];
  new Monitoring(stack, "Monitoring", { cluster, tasks, keepHistory: props.volume !== undefined, ...props });
  const files = Object.values(resourcesById(stack, NullResource))
    .map(definitionsOf)
    .filter((text) => text !== "");
  const infos = files.flatMap((content: string) =>
    content.split("\n").map((line) => JSON.parse(readTemplate(line))),
  );
  const names = new Set(infos.map(({ name }) => name));
  return Object.fromEntries([...names].map((name) => [name, infos.filter((info) => info.name === name)]));
}

function variables(info: Block | undefined): Record<string, string> {
  const list: { name: string; value: string }[] = info?.command.environment.variables;
  return Object.fromEntries(list.map(({ name, value }) => [name, value]));
}

describe("Monitoring", () => {
  it("runs Prometheus once, and measures each agent", () => {
    const tasks = tasksOf();

    expect(Object.keys(tasks).sort()).toEqual(["agent-metrics", "monitoring", "web"]);
    expect(new Set(tasks.monitoring?.map(({ task_id: id }) => id.value))).toEqual(new Set(["monitoring-1"]));
    expect(new Set(tasks["agent-metrics"]?.map(({ task_id: id }) => id.value))).toEqual(
      new Set(["agent-metrics-1", "agent-metrics-2"]),
    );
  });

  it("measures no agents if their number is unknown", () => {
    expect(Object.keys(tasksOf({}, {})).sort()).toEqual(["monitoring", "web"]);
  });

  it("finds the replicas of a task by its name", () => {
    const { CONFIG = "" } = variables(tasksOf().monitoring?.[0]);
    const [web] = JSON.parse(CONFIG).scrape_configs;

    expect(web.job_name).toBe("web");
    expect(web.dns_sd_configs).toEqual([
      { names: ["tasks.web.mesos-executeinstance.weave.local"], type: "A", port: 81, refresh_interval: "5s" },
    ]);
  });

  it("runs all its tasks as root, and keeps no VOLUME of their images besides the history", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 3 });
    new Monitoring(stack, "Monitoring", { cluster, alerts: { slack: SECRET } });
    const { specs } = TaskRegistry.of(cluster);

    expect(specs.map(({ user }) => user)).toEqual(["root", "root", "root", "root"]);
    expect(
      specs.flatMap(({ taskName, volumes }) => volumes.map(({ path }) => `${taskName} ${path}`)),
    ).toEqual(["monitoring /prometheus"]);
  });

  it("runs on a plain Mesos, without fixed addresses and spread replicas", () => {
    const tasks = tasksOf({ alerts: { slack: SECRET } }, { agentCount: 2, plainMesos: true });
    const { CONFIG = "" } = variables(tasks.monitoring?.[0]);

    expect(Object.keys(tasks).sort()).toEqual(["monitoring", "monitoring-alerts", "web"]);
    expect(JSON.parse(CONFIG).scrape_configs[0].dns_sd_configs[0].names).toEqual([
      "web.mesos-executeinstance.weave.local",
    ]);
  });

  it("watches all tasks, if you name none", () => {
    const [rules = ""] =
      /^\{"groups".*/m.exec(tasksOf({ tasks: undefined }).monitoring?.[0].command.value) ?? [];

    expect(JSON.parse(rules).groups[0].rules[0]).toEqual({
      record: "task:copies:coded",
      expr: "vector(1)",
      labels: { task: "web" },
    });
  });

  it("does not let tasks that depend on each other suppress each other's alerts", () => {
    const specs = Object.entries({ web: ["api"], api: ["db", "web"], db: [] }).map(([taskName, links]) => ({
      taskName,
      replicas: 2,
      links: links.map((other) => ({ taskName: other, port: 80 })),
    }));

    expect(watchedTasks(specs, specs)).toMatchObject([
      { copies: 2, needs: [], affects: ["api"] },
      { needs: ["db"], affects: ["web"] },
      { needs: [], affects: ["web", "api"] },
    ]);
  });

  it("has a command for the agents that leaves no old metrics", async () => {
    const sandbox = new Sandbox();
    sandbox.write("etc/resolv.conf", "search weave.local\nnameserver 10.0.1.7\n");
    sandbox.command("node_exporter", "");
    // ends the loop after its first round
    sandbox.command("sleep", "kill $PPID");
    sandbox.command("wget", 'printf "mesos_up 1" >"$5"; [[ ! -e $HOME/silent ]]');
    const info = tasksOf()["agent-metrics"]?.[0];
    const script = sandbox.write(
      "start",
      info.command.value.replace(/\/(?=(etc|tmp)\/)/g, `${sandbox.directory}/`),
    );
    try {
      expect(await sandbox.run(script, [], variables(info))).toMatchObject({ code: 0, stderr: "" });
      expect(sandbox.calls("wget")[0]?.at(-1)).toBe("http://10.0.1.7:6781/agent");
      expect(sandbox.read("tmp/metrics/agent.prom")).toBe('agent_address{address="10.0.1.7"} 1\n');
      expect(sandbox.read("tmp/metrics/mesos.prom")).toBe("mesos_up 1");

      sandbox.write("silent", "");
      expect(await sandbox.run(script, [], variables(info))).toMatchObject({ code: 0 });
      expect(readdirSync(sandbox.path("tmp/metrics"))).not.toContain("mesos.prom");
    } finally {
      sandbox.remove();
    }
  });

  it("adds two replicas of Alertmanager and of Prometheus for alerts, on different agents", () => {
    const tasks = tasksOf({ alerts: { slack: SECRET } }, { agentCount: 3 });
    const apart = (name: string) => tasks[name]?.map(({ resources }) => resources.at(-1).name);

    expect(apart("monitoring-alerts")).toEqual(["spread", "spread"]);
    expect(apart("monitoring-standby")).toEqual(["spread", "spread"]);
    expect(tasks["monitoring-standby"]?.[0].command.value).toBe(tasks.monitoring?.[0].command.value);
    expect(Object.keys(tasksOf({ alerts: { slack: SECRET } }, { agentCount: 1 }))).not.toContain(
      "monitoring-standby",
    );
  });

  it("keeps its data on a disk of a cluster on AWS", () => {
    const stack = testStack();
    new Monitoring(stack, "Monitoring", { cluster: testCluster(stack), historyGiB: 20 });
    const find = (id: string) => allResources(stack).find((resource) => resource.id.includes(id));

    expect(find("monitoring-history_Disk")?.block).toMatchObject({ size: 20, encrypted: true });
    expect(JSON.stringify(find("Monitoring_Prometheus")?.block)).toContain(
      "volume-monitoring-history@agent-1",
    );
  });

  it("keeps its history when it is removed, and goes on with it when it returns", () => {
    const stack = testStack();
    new Monitoring(stack, "Monitoring", { cluster: testCluster(stack) });

    expect(allResources(stack).filter(({ type }) => type === "aws_ebs_volume")).toMatchObject([
      { block: { final_snapshot: true, snapshot_id: expect.stringContaining(".ids[0], null") } },
    ]);
  });

  it("needs a volume or consent on an imported cluster", () => {
    expect(() => tasksOf({ keepHistory: undefined })).toThrow(
      "'volume' must be given for an imported cluster",
    );
  });

  it.each([
    ["587", {}, undefined, ["internet: tcp 587 over the internet"]],
    [
      "another port",
      { port: 465 },
      [{ port: 53, cidrs: ["192.0.2.0/24"] }],
      ["192.0.2.0/24: tcp 53 over the internet", "internet: tcp 465 over the internet"],
    ],
    [
      "no port that has a rule",
      {},
      [{ port: 587, cidrs: ["192.0.2.0/24"] }],
      ["192.0.2.0/24: tcp 587 over the internet"],
    ],
  ])("opens %s for mail, as `reach` sees it", (_name, port, outbound, ways) => {
    const stack = testStack();
    new Monitoring(stack, "Monitoring", {
      cluster: testCluster(stack, { outbound }),
      alerts: { mail: { ...MAIL, ...port } },
    });

    expect(waysOut(stack)).toEqual(ways.map((way) => `demo-agents > ${way}`));
  });

  it.each<[Partial<MonitoringProps>, string]>([
    [
      { alerts: {} },
      "'alerts' must have one of mail, slack, teams, discord, ntfy, webhook, heartbeat, got none",
    ],
    [{ alerts: { slak: SECRET } as object }, `'alerts.slak' is not a property`],
    [
      { alerts: { slack: "https://canary" } as object },
      "'alerts.slack' must be a TaskSecret, got something else",
    ],
    [
      { alerts: { ntfy: TaskSecret.fromTerraform("https://canary") } },
      "'alerts.ntfy' must be a Terraform value",
    ],
    [{ alerts: { mail: { ...MAIL, to: [] } } }, "'alerts.mail.to' must hold an address, got []"],
    [
      { alerts: { mail: { ...MAIL, server: "smtp.example.com:587" } } },
      "'alerts.mail.server' must be a host like",
    ],
    [{ alerts: { mail: { ...MAIL, user: "me" } } }, "'alerts.mail.user' must come with 'password'"],
    [
      { alerts: { mail: { ...MAIL, user: "me", password: SECRET, requireTls: false } } },
      "'alerts.mail.requireTls' must be true with a password",
    ],
    [{ route: { host: "status.example.com" } }, "'route.password' must be given"],
    [{ route: { password: "canary" } }, "'route.host' must be a string, got nothing"],
    [{ route: { host: "*.example.com" } }, "'route.host' must be one name"],
    [
      { route: { host: "status.example.com", path: "/a" } },
      "'route' must have only the properties host, password",
    ],
    [
      { route: { host: "a.example.com", password: "canary", certificate: RouteCertificate.none() } },
      "the password needs HTTPS",
    ],
    [
      {
        tasks: Array.from({ length: 2000 }, (_, index) => ({ taskName: `t${sha256(`${index}`).slice(2)}` })),
      },
      "for 2000 tasks; watch fewer tasks",
    ],
  ])("refuses wrong options, and names no secret: %#", (props, message) => {
    expect(() => tasksOf(props)).toThrow(message);
    expect(() => tasksOf(props)).not.toThrow("canary");
  });

  it("watches 1,000 tasks, with a command that unpacks their settings", async () => {
    const tasks = Array.from({ length: 1000 }, (_, index) => ({
      taskName: `service-${sha256(`${index}`).slice(0, 8)}`,
      metricsPort: 80,
    }));
    const [info] = tasksOf({ tasks }).monitoring ?? [];
    const box = new Sandbox();
    box.command("prometheus", "");
    // The script itself would write to /etc/prometheus.
    const moved = `mkdir() { :; }; cd() { :; }; command mkdir page pages user\n${info?.command.value}`;
    const script = box.write("start", `cd ~; exec sh -c "$1"`);

    expect(await box.run(script, [moved], variables(info))).toMatchObject({ code: 0 });
    expect(JSON.parse(box.read("prometheus.yml")).scrape_configs.length).toBeGreaterThan(1000);
    expect(box.read("rules.yml")).toContain(`"task":"${tasks[999]?.taskName}"`);
    box.remove();
  });

  it("takes images from another registry", () => {
    const images = Object.values(tasksOf({ registry: "registry.example:5000/mirror" })).map(
      ([info]) => info?.container.mesos.image.docker.name,
    );

    expect(images.sort()).toEqual([
      "nginx:1.27",
      "registry.example:5000/mirror/prom/node-exporter-linux-amd64:v1.5.0",
      "registry.example:5000/mirror/prom/prometheus-linux-amd64:v2.42.0",
    ]);
  });

  it("passes the text of a chart to the page as it is", () => {
    const chart = { title: '</script>{{ .X }} ${a} %{b} "ü"', query: 'sum(x{y="{{"})' };
    const { SETTINGS: json = "" } = variables(tasksOf({ charts: [chart] }).monitoring?.[0]);

    expect(JSON.parse(json)).toEqual({ cluster: "demo", charts: [chart] });
  });

  it.each([
    ["copies", { taskName: "web", copies: 0 }, "'tasks.copies' must be a whole number from 1 to 1000, got 0"],
    ["metricsPort", { taskName: "web", metricsPort: 0 }, "'tasks.metricsPort' must be a whole number from 1"],
    ["taskName", { taskName: "Web" }, "'taskName' must be a DNS label"],
    ["task", { taskName: "monitoring" }, "'tasks' must name each task once, got \"monitoring\" twice"],
  ])("refuses a wrong %s", (_name, task, message) => {
    expect(() => tasksOf({ tasks: [task] })).toThrow(message);
  });
});

describe("SockShop", () => {
  it("has no monitoring unless you ask for it", () => {
    const ids = (monitoring?: boolean) => {
      const stack = testStack();
      const cluster = testCluster(stack);
      return new SockShop(stack, "Shop", { cluster, monitoring }).node.children.map(({ node }) => node.id);
    };

    expect(ids(true).filter((id) => !ids().includes(id))).toEqual(["Monitoring"]);
    expect(ids(false)).toEqual(ids());
  });

  it("has it too with clusterMetrics", () => {
    const stack = testStack();
    const cluster = testCluster(stack);
    const shop = new SockShop(stack, "Shop", { cluster, clusterMetrics: true });

    expect(shop.node.tryFindChild("Monitoring")).toBeInstanceOf(Monitoring);
  });
});

describe("the demo shop", () => {
  const stacks = (context: Record<string, unknown>) => {
    const app = testApp();
    const { settings, hosts } = readContext({}, context);
    const state = StateLocation.from("/nowhere", undefined, {});
    const mesos = hosts
      ? new HostsStack(app, "mesos", settings, state, hosts)
      : new MesosStack(app, "mesos", settings, state);
    return { mesos, shop: new SockShopStack(app, "sock-shop", settings, state) };
  };

  it("takes alerts and a published page from cdktf.json, and their secrets from ephemeral variables", () => {
    const alerts = { mail: { ...MAIL, user: "me" }, slack: true, teams: false };
    const { mesos, shop } = stacks({ alerts, monitoringPage: { host: "status.example.com" } });
    const text = JSON.stringify(configurationOf(shop));

    for (const stack of [mesos, shop]) {
      const variables = Object.entries<Block>(configurationOf(stack).variable).filter(([name]) =>
        /^(alerts|monitoring)_/.test(name),
      );
      expect(Object.fromEntries(variables.map(([name, { ephemeral }]) => [name, ephemeral]))).toEqual({
        alerts_mail_password: true,
        alerts_slack_url: true,
        monitoring_password: true,
      });
    }
    expect(waysOut(mesos)).toEqual(["sock-shop-agents > internet: tcp 587 over the internet"]);
    expect(configurationOf(mesos).output.cluster.value.monitoring).toBe(true);
    expect(text).toContain("volume-monitoring-history@agent-1");
    expect(text).toContain("https://status.example.com/consoles/services.html");
  });

  it("keeps the history on the host of the shop's volumes", () => {
    const hosts = {
      user: "me",
      masters: ["192.0.2.1"],
      agents: ["192.0.2.2", "192.0.2.3"],
      volumeHost: "192.0.2.3",
    };
    const { mesos, shop } = stacks({ hosts, monitoring: true });

    expect(configurationOf(mesos).output["mesos_volumes_sock-shop"].value["monitoring-history"].host).toBe(
      "192.0.2.3",
    );
    expect(JSON.stringify(configurationOf(shop))).toContain("volume-monitoring-history@192.0.2.3");
  });

  it("refuses a URL in cdktf.json without repeating it", () => {
    expect(() => stacks({ alerts: { slack: "https://canary" } })).toThrow(
      /^context.alerts.slack in cdktf.json must be true or false, as others may read that file; write true, and run: export TF_VAR_alerts_slack_url=URL$/,
    );
  });
});
