/** Follows refused connections from the report of an agent, through the launcher's process and commands, to the user's terminal. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Policy } from "../../../../machines/launcher/protection/policies";
import { protectionRemarks } from "../../../../cli/commands/status/status-table";
import { RunningLauncher } from "../../../launcher/daemon/running-launcher";
import { definitionOf, frameworkJson, masterState, taskJson } from "../../../launcher/support/mesos-state";
import { servesApi } from "../../../support/fake-launcher";
import { BEGINS } from "../../../support/login-shells";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../../../tools/bin/cdktf-mesos.js");

const OUTPUTS = {
  cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }] } },
  agent_addresses: { value: ["192.0.2.7"] },
  exports: { value: "export KEY=key SSH_PORT=22" },
};

const ofBlog = (name: string): Policy => ({
  mode: "enforce",
  networks: [`blog/${name}`],
  origin: { place: `services["${name}"] of the ComposeApplication`, composeName: name },
});

/** Their addresses are 10.32.0.1 and so on. */
const POLICIES: Record<string, Policy> = {
  web: { mode: "enforce", stack: "front" },
  db: { mode: "enforce", stack: "data" },
  queue: { mode: "report", stack: "front" },
  cache: {},
  "blog-app": ofBlog("app"),
  "blog-db": ofBlog("db"),
};

const REPORT = [
  "web to_task 10.32.0.2 tcp 5432",
  "web to_task 10.32.0.3 tcp 5672",
  "queue from_task 10.32.0.1 tcp 5672",
  "blog-app to_task 10.32.0.6 tcp 3306",
];

const TO_DB =
  'web tried db:5432, which it does not link to; add to its links: { taskName: "db", port: 5432, inOtherStack: true }';
const TO_QUEUE =
  'web tried queue:5672, which it does not link to (only reported); add to its links: { taskName: "queue", port: 5672 }';
const IN_BLOG =
  "blog-app tried blog-db:3306, which it does not link to; put app and db on the same network in the Compose file, " +
  'or add to links in services["app"] of the ComposeApplication: { taskName: "blog-db", port: 3306 }';

const { directory, remove } = temporaryDirectory();
afterAll(remove);

const master = new RunningLauncher();
const amend = (name: string, policy?: Policy) =>
  master.files.put(`${master.paths.tasks}/${name}.amendment`, JSON.stringify({ policy }));

beforeAll(async () => {
  const frameworks = Object.entries(POLICIES).map(([name, policy], index) => {
    const id = `${name}-1-20260101000000`;
    master.install(definitionOf(id));
    amend(name, policy);
    const task = taskJson(id, {
      address: `10.32.0.${index + 1}`,
      healthy: name === "web" ? false : undefined,
    });
    const statuses = task.statuses?.map((one) => ({
      ...one,
      container_status: { ...one.container_status, container_id: { value: name } },
    }));
    return frameworkJson(`F-${name}`, { ...task, statuses });
  });
  master.state = masterState(frameworks);
  master.mesos.read = async (_, path) =>
    path.endsWith("/slave/log")
      ? REPORT.map((line) => `refused:${line} ${Math.floor(master.clock.now())}`).join("\n")
      : undefined;
  await master.start(25);

  // This ssh connects nowhere. It repeats the answers of the launcher.
  writeFileSync(join(directory, "status.out"), JSON.stringify((await master.request("status", {})).result));
  writeFileSync(
    join(directory, "events.out"),
    JSON.stringify((await master.request("events", {})).events.flat()),
  );
  const program = (name: string, text: string) =>
    writeFileSync(join(directory, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  program("terraform", `echo '${JSON.stringify(OUTPUTS)}'`);
  program("ssh", `${BEGINS}; ${servesApi('status*) cat status.out ;; events*) event "$(<events.out)" ;;')}`);
});

function run(...args: string[]): string[] {
  const { stdout } = spawnSync(process.execPath, [COMMAND, ...args], {
    cwd: directory,
    env: { ...process.env, HOME: directory, PATH: `${directory}:${process.env.PATH}` },
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
  });
  return stdout.trimEnd().split("\n");
}

describe("refused connections", () => {
  it("are below the table of status, after the protection of the services", () => {
    expect(run("status").slice(-6)).toEqual([
      "protected services: 4 of 6; only reporting: queue; not protected: cache",
      ...[IN_BLOG, TO_DB, TO_QUEUE],
      ...["", "5 of 6 replicas are healthy, 1 unhealthy"],
    ]);
  }, 60_000);

  it("are in the JSON of status", () => {
    const replicas = JSON.parse(run("status", "--json").join("")) as Record<string, unknown>[];

    expect(replicas.map(({ service, protection, refused }) => [service, protection, refused])).toEqual([
      ["blog-app", "enforce", [IN_BLOG]],
      ["blog-db", "enforce", undefined],
      ["cache", undefined, undefined],
      ["db", "enforce", undefined],
      ["queue", "report", undefined],
      ["web", "enforce", [TO_DB, TO_QUEUE]],
    ]);
  }, 60_000);

  it("are one event each, however often they are tried", () => {
    const lines = run("events").filter((line) => line.includes(" tried "));
    const json = run("events", "--json").filter((line) => line.includes('"refused"'));

    expect(lines.map((line) => line.replace(/^\S+ /, ""))).toEqual([TO_DB, TO_QUEUE, IN_BLOG]);
    expect(JSON.parse(json[0] ?? "")).toEqual({
      time: expect.any(Number),
      kind: "refused",
      service: "web",
      reason: TO_DB,
    });
  }, 60_000);

  it("explain why a deploy fails, unless they are only reported", async () => {
    const { result } = await master.request("await-service", { name: "web", limitSec: 0 });

    expect(result).toMatchObject({
      reason: expect.stringMatching(/; its connections to db:5432 were dropped$/),
      report: { brief: expect.arrayContaining(["connections of web that were dropped:", `  ${TO_DB}`]) },
    });
  });

  it("leave status as soon as they are declared", async () => {
    amend("web", { ...POLICIES.web, links: [{ to: "db", protocol: "tcp", port: 5432 }] });
    await master.client?.reload();
    const stdout = JSON.stringify((await master.request("status", {})).result);

    expect(stdout.match(/web tried \w+/g)).toEqual(["web tried queue"]);
  });
});

it("names only the first services that are not protected", () => {
  const replicas = [..."abcdefghijk"].map((service) => ({
    service,
    protection: service === "a" ? "enforce" : undefined,
  }));

  expect(protectionRemarks(replicas as never)).toEqual([
    "protected services: 1 of 11; not protected: b, c, d, e, f, g, h, i and 2 more (see --json)",
  ]);
});
