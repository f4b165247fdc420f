import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  ComposeApplication,
  MesosJob,
  MesosTask,
  type MesosTaskProps,
  Monitoring,
  Protection,
  SockShop,
  TaskSecret,
  VolumeBackup,
} from "../../lib";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";

type Props = Partial<MesosTaskProps>;

const host = (name: string) => `${name}.mesos-executeinstance.weave.local`;
const DB = host("db");
const NAMED = { environment: { HOST: DB } };
const LINK = { taskName: "db", port: 5432 };
const ADD = 'add to its links: { taskName: "db", port: 5432 }';

const aboutNames = (stack: Parameters<typeof warningsOf>[0]) => [
  ...new Set(warningsOf(stack).filter((text) => text.includes("the host name of"))),
];

function warnings(web: Props, db: Props = {}, options: Parameters<typeof importedCluster>[1] = {}): string[] {
  const stack = testStack();
  const cluster = importedCluster(stack, options);
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "web:1", ...web });
  new MesosTask(stack, "Db", { cluster, taskName: "db", image: "db:1", ports: [5432], ...db });
  return aboutNames(stack);
}

describe("a host name without a link", () => {
  it.each<[string, Props]>([
    ["environment.HOST", { environment: { HOST: DB, AGAIN: DB } }],
    ["command", { command: ["web", `--db=${DB}`] }],
    ["args", { args: [`postgres://me@${DB}/notes`] }],
    ["args", { args: [`tasks.${DB}`] }],
    ["shellCommand", { shellCommand: `exec web ${DB}` }],
  ])("in %s gets one warning with the line to add", (property, web) => {
    expect(warnings(web)).toEqual([
      `'${property}' has the host name of "db", but this task has no link to it, so its connections are dropped; ${ADD}`,
    ]);
  });

  it.each<[string, Props, Props]>([
    [
      'no link to its port 81, so its connections are dropped; add to its links: { taskName: "db", port: 81 }, and that port to the \'ports\' of "db"',
      { args: [`${DB}:81`], links: [LINK] },
      {},
    ],
    ["port: PORT }, and that port", NAMED, { ports: [] }],
    ["so Protection.ENFORCE would drop its connections", NAMED, { protection: Protection.REPORT }],
    [ADD, { ...NAMED, protection: Protection.OFF }, {}],
    [ADD, NAMED, { protection: Protection.OFF, ports: [], hostPorts: [5432] }],
    ['{ taskName: "queue", port: 5672, inOtherStack: true }', { args: [`${host("queue")}:5672`] }, {}],
  ])("gets a warning that contains: %s", (text, web, db) => {
    expect(warnings(web, db)).toEqual([expect.stringContaining(text)]);
  });

  const network = { application: "blog", networks: ["back"] };
  it.each<[string, Props, Props]>([
    ["a link", { args: [DB, `${DB}:5432`], links: [LINK] }, {}],
    ["a shared network", { ...NAMED, ...network }, network],
    ["a task that is not protected", NAMED, { protection: Protection.OFF }],
    ["its own name", { args: [host("web")] }, {}],
    ["a list of hosts that need no proxy", { environment: { NO_PROXY: DB } }, {}],
    ["a name that a script completes", { shellCommand: `web $db.${DB} $${DB} \${A}-${DB}` }, {}],
  ])("is no problem with %s", (_, web, db) => {
    expect(warnings(web, db)).toEqual([]);
  });

  it("is no problem in a stack without protection", () => {
    expect(warnings(NAMED, {}, { protection: Protection.OFF, plainMesos: false })).toEqual([]);
  });

  it("is not in Sock Shop or the monitoring", () => {
    const stack = testStack();
    const monitoringOptions = { alerts: { slack: TaskSecret.fromParameter("/slack") } };
    new SockShop(stack, "Shop", {
      cluster: testCluster(stack, { agentCount: 6 }),
      routes: [],
      monitoringOptions,
    });

    expect(aboutNames(stack)).toEqual([]);
  });
});

describe("tasks that other constructs declare", () => {
  const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-names-"));
  afterAll(() => rmSync(folder, { recursive: true }));

  function declare(links: (typeof LINK)[]) {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 8 });
    const file = join(folder, "compose.yaml");
    writeFileSync(file, JSON.stringify({ services: { web: { image: "web:1", ...NAMED } } }));
    new MesosTask(stack, "Db", { cluster, taskName: "db", image: "db:1", ports: [5432] });
    new MesosJob(stack, "Job", { cluster, jobName: "job", image: "job:1", ...NAMED, links });
    new ComposeApplication(stack, "Blog", {
      cluster,
      applicationName: "blog",
      files: [file],
      services: { web: { links } },
    });
    new SockShop(stack, "Shop", { cluster, routes: [], services: { carts: { ...NAMED, links } } });
    new VolumeBackup(stack, "Backup", {
      volume: cluster.addVolume("data", { sizeGiB: 1 }),
      schedule: "hourly",
      timeZone: "UTC",
      keep: 1,
      repository: `rest:http://${DB}:5432/`,
      password: TaskSecret.fromVariable(stack, "password"),
      links,
    });
    const mail = { to: ["me@example.com"], sender: "me@example.com", server: DB, port: 5432 };
    new Monitoring(stack, "Monitoring", { cluster, alerts: { mail, links } });
    return { advice: aboutNames(stack).map((text) => text.replace(/^[^;]*; |: \{.*/g, "")), cluster };
  }

  it("get advice that names the properties of that construct", () => {
    expect(declare([]).advice.sort()).toEqual([
      "add to its links",
      "add to links in alerts of the Monitoring",
      'add to links in services["web"] of the ComposeApplication',
      "add to links in the VolumeBackup",
      'set protection to report, or add to links in services["carts"] of the SockShop',
    ]);
  });

  it("have the link once the advice is followed, besides their own", () => {
    const { advice, cluster } = declare([LINK]);
    const targets = (name: string) =>
      TaskRegistry.of(cluster)
        .policies.of(name)
        ?.links?.map(({ to }) => to);

    expect(advice).toEqual([]);
    expect(["carts", "backup-data"].map(targets)).toEqual([["carts-db", "db"], ["db"]]);
  });
});
