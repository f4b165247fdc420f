import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import {
  ClusterAccess,
  ComposeApplication,
  MesosJob,
  MesosTask,
  type MesosTaskProps,
  PortProtocol,
  Protection,
} from "../../../../lib";
import { type Cluster, clustersOf, readStacks } from "../../../../cli/inspect/clusters";
import { drawStacks, mermaidChart } from "../../../../cli/inspect/draw";
import { resultsFromTask, clustersWith, taskLines } from "../../../../cli/inspect/reach";
import { importedCluster } from "../../../support/stacks";

const COMMAND = join(__dirname, "../../../../tools/bin/cdktf-mesos-tools.js");

const project = mkdtempSync(join(tmpdir(), "cdktf-mesos-reach-"));
const outdir = join(project, "cdktf.out");
afterAll(() => rmSync(project, { recursive: true }));

let cluster: Cluster;

// Two stacks on one cluster, and a stack without protection on another.
beforeAll(() => {
  const app = new App({ outdir });
  const stackOf = (name: string, clusterName = "demo", protection?: Protection) => {
    const stack = new TerraformStack(app, name);
    new NullProvider(stack, "Null");
    const own = importedCluster(stack, { clusterName, protection, plainMesos: false });
    const task = (taskName: string, props: Partial<MesosTaskProps> = {}) =>
      new MesosTask(stack, taskName, { cluster: own, taskName, image: "any:1", ...props });
    return { stack, cluster: own, task };
  };
  const [front, data] = [stackOf("front"), stackOf("data")];
  const db = data.task("db", { ports: [5432, 9187] });
  data.task("cache", { ports: [6379], protection: Protection.OFF });
  data.task("proxy", { hostPorts: [8080], protection: Protection.OFF });
  data.task("queue", { ports: [5672], protection: Protection.REPORT });
  new MesosJob(data.stack, "Dump", {
    cluster: data.cluster,
    jobName: "dump",
    image: "any:1",
    links: [db.link({ port: 5432 })],
  });
  front.task("web", {
    clusterAccess: [ClusterAccess.ROUTES],
    links: [
      { taskName: "db", port: 5432, inOtherStack: true },
      { taskName: "dns", port: 53, protocol: PortProtocol.UDP, inOtherStack: true },
    ],
  });
  const on = (...networks: string[]) => ({ image: "any:1", expose: [80], networks });
  const services = { app: on("back"), store: on("back"), edge: on("front") };
  const file = join(project, "compose.yaml");
  writeFileSync(file, JSON.stringify({ services, networks: { back: {}, front: {} } }));
  new ComposeApplication(front.stack, "Blog", {
    cluster: front.cluster,
    applicationName: "blog",
    files: [file],
  });
  stackOf("open", "open", Protection.OFF).task("bare");
  app.synth();
  [cluster] = clustersWith(clustersOf(readStacks(outdir, [])), ["web"]) as [Cluster];
});

const LIST = [
  "cluster demo: 6 of 9 tasks and jobs are protected",
  "job dump > task db: tcp 5432",
  "network blog/back <> task blog-app: all",
  "network blog/back <> task blog-store: all",
  "network blog/front <> task blog-edge: all",
  "task cache: not protected",
  "task proxy: not protected",
  "task queue: only reports",
  "task web > machines: tcp 80, 443 (ClusterAccess.ROUTES)",
  "task web > task db: tcp 5432 (from stack front to stack data)",
  "task web > task dns: udp 53 (in no stack of this project)",
];

describe("the list of tasks", () => {
  it("has all that the stacks send", () => {
    expect(taskLines(cluster)).toEqual(LIST);
  });

  it.each([
    [{ to: "db" }, [1, 9]],
    [{ from: "web" }, [8, 9, 10]],
    [{ to: "blog-app" }, [2, 3]],
    [{ to: "machines" }, [8]],
  ])("can be limited to %j", (filter, lines) => {
    expect(taskLines(cluster, filter).slice(1)).toEqual(lines.map((line) => LIST[line]));
  });
});

describe("the answer", () => {
  const ask = (from: string, name: string, port?: number) =>
    resultsFromTask(cluster, from, { name, port, protocol: "tcp" }).flatMap(({ lines }) => lines);

  it("has each port of the task, with the link to add", () => {
    expect(ask("web", "db")).toEqual([
      "task web > task db: tcp 5432 is allowed: web links to it",
      "task web > task db: tcp 9187 is dropped: db is protected, and web has no link to that port",
      '  fix for web: add to its links: { taskName: "db", port: 9187, inOtherStack: true }',
    ]);
  });

  it.each([
    ["web", "cache", 6379, "is allowed: cache is not protected"],
    ["web", "queue", 5672, "passes, but is reported: queue only reports"],
    ["web", "proxy", 8080, "is dropped: web is protected, proxy listens on its agent"],
    ["cache", "db", 5432, 'add to its links: { taskName: "db", port: 5432 }'],
    ["dump", "db", 22, "fix for db: add 22 to its ports"],
    [
      "db",
      "web",
      undefined,
      'any port is dropped: web is protected, and db has no link to it\n  fix for db: add to its links: { taskName: "web", port: PORT',
    ],
    ["blog-app", "blog-store", 1, "is allowed: both are on the network blog/back"],
    [
      "blog-edge",
      "blog-app",
      80,
      'put edge and app on the same network in the Compose file, or add to links in services["edge"]',
    ],
    ["blog-edge", "blog-app", 22, "fix for blog-app: add 22 to its expose in the Compose file"],
    ["web", "machines", 443, "is allowed: the clusterAccess of web opens it"],
    ["web", "machines", 5050, "add to its clusterAccess: ClusterAccess.MACHINES"],
    ["db", "machines", 53, "is allowed: every task may use DNS"],
  ])("from %s to %s:%s says: %s", (from, to, port, text) => {
    expect(ask(from, to, port).join("\n")).toContain(text);
  });
});

describe("a drawing", () => {
  /** The arrows between tasks, with the labels of their boxes. */
  function arrows(stacks: string[], task?: string): string[] {
    const chart = mermaidChart(drawStacks(readStacks(outdir, stacks), task));
    const labels = new Map([...chart.matchAll(/(n\d+)\(?\["(.*)"\]/g)].map(([, id, label]) => [id, label]));
    return [...chart.matchAll(/(n\d+) -->\|"(?!tasks)(.*)"\| (n\d+)/g)]
      .map(([, from, label, to]) => `${labels.get(from)} > ${labels.get(to)}: ${label}`)
      .sort();
  }

  it("has links, networks and access, also between stacks", () => {
    expect(arrows([])).toEqual([
      "blog-app > network blog/back: all ports",
      "blog-edge > network blog/front: all ports",
      "blog-store > network blog/back: all ports",
      "dump<br/>job > db: port 5432",
      "web > db: port 5432",
      "web > dns<br/>of another stack: udp 53",
      "web > routers: port 80, 443",
    ]);
  });

  it("marks the tasks that are not protected, where others are", () => {
    const chart = mermaidChart(drawStacks(readStacks(outdir, [])));

    for (const label of ["cache<br/>not protected", "queue<br/>only reports", "bare"])
      expect(chart).toContain(`["${label}"]`);
  });

  it("can be limited to one task and its peers", () => {
    expect(arrows([], "db")).toEqual(["dump<br/>job > db: port 5432", "web > db: port 5432"]);
    expect(() => arrows([], "store")).toThrow('there is no task or job "store"; similar names: blog-store');
  });
});

describe("cdktf-mesos-tools reach", () => {
  const reach = (...args: string[]) =>
    spawnSync(process.execPath, [COMMAND, "reach", ...args], { cwd: project, encoding: "utf8" });

  it("lists the tasks of a stack's cluster, also in its page, unless none is protected", () => {
    const ways = [
      "cluster demo: the ways from outside",
      "proxy: host port tcp 8080: open to all that the cluster admits (maybe EVERYONE)",
    ];
    const list = `${[...ways, ...LIST].join("\n")}\n`;

    expect(reach("cdktf.out/stacks/data")).toMatchObject({ status: 0, stdout: list });
    expect(readFileSync(join(outdir, "stacks/data/reachability.md"), "utf8")).toContain(list);
    expect(reach("cdktf.out/stacks/open")).toMatchObject({ status: 0, stdout: "" });
  }, 60_000);

  it.each([
    ["--from web --to db", 0, "tcp 5432 is allowed"],
    ["--from web --to db:5432/udp", 1, "protocol: PortProtocol.UDP, inOtherStack: true"],
    ["--from outside --to proxy:8080", 0, "proxy: host port tcp 8080: open to"],
    ["--from outside --to db", 1, "db: no route, published port or host port leads to it"],
    ["--from app --to store", 0, "task blog-app > task blog-store"],
    ["--to proxy", 0, "proxy: host port tcp 8080: open to"],
    ["--tasks", 0, "task bare: not protected"],
    ["--from web --to bare", 1, "web and bare are on different clusters"],
    ["--from web --to db:70000", 1, "with a port from 1 to 65535"],
  ])(
    "%s exits with %i, and needs no folder",
    (args, code, text) => {
      const { status, stdout, stderr } = reach(...args.split(" "));

      expect([status, stdout + stderr]).toEqual([code, expect.stringContaining(text)]);
    },
    60_000,
  );
});
