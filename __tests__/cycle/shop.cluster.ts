import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { eventually } from "../../simulation/aws/account/eventually";
import { leftBehind, namespaceHoldersOf } from "../../simulation/aws/account/leftovers";
import { within } from "../../simulation/lab/within";
import { type RehearsedProject, startRehearsedProject } from "../../simulation/rehearsal/rehearsed-project";
import { openFront, type Front } from "../../simulation/rehearsal/front";
import { VISIT } from "../../cli/sock-shop/visit";
import { Shopper } from "../cli/sock-shop/shopper";
import { expectInDocs } from "./transcript";
import { withoutCli } from "./without-cli";

const SOURCE = join(__dirname, "../..");
const COMMAND = join(SOURCE, "tools/bin/sock-shop.js");
const SHOP_PAGE = join(SOURCE, "docs/reference/sock-shop.md");

let directory: string;
let project: RehearsedProject;
let shop: Front;
/** A customer with one order. */
let regular: Shopper;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-shop-"));
  project = await startRehearsedProject({ source: SOURCE, directory, connected: true });
  const { code, output } = await withoutCli(project, "deploy", ["mesos", "sock-shop"]);
  if (code !== 0) throw new Error(output);
  shop = await openFront(project.account);
  regular = new Shopper(shop.url, "regular");
  expect(await sockShop("health")).toMatchObject({ code: 0 });
  await regular.visit();
});

afterAll(async () => {
  shop.close();
  const footprint = {
    directory,
    sshPort: project.account.sshPort,
    namespaceHolders: namespaceHoldersOf(directory),
  };
  await project.close();
  rmSync(directory, { recursive: true, force: true });
  expect(leftBehind(footprint)).toEqual([]);
});

interface Ended {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The command as a user runs it, in the project's folder. */
function sockShop(...args: string[]): Promise<Ended> {
  return sockShopWith({}, ...args);
}

function sockShopWith(settings: Readonly<Record<string, string>>, ...args: string[]): Promise<Ended> {
  return new Promise((resolve) => {
    const env = { ...process.env, ...project.variables(), ...settings };
    const options = { cwd: project.project, env };
    execFile(process.execPath, [COMMAND, ...args], options, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr });
    });
  });
}

/** Number of requests with which at least one of the five customers has made a whole visit. */
const WHOLE_VISIT = 5 * VISIT.length;

const requestsOf = ({ stdout }: Ended) => Number(/^(\d+) requests/m.exec(stdout)?.[1]);

/** Runs a load test, and longer ones until one fails or a customer has ordered: on a busy machine, five seconds may not be enough. */
async function loadTest(seconds = 5): Promise<Ended> {
  const load = await sockShop("load-test", shop.url, "--duration", String(seconds));
  return load.code === 0 && requestsOf(load) < WHOLE_VISIT && seconds < 80 ? loadTest(2 * seconds) : load;
}

/** As the docs show it. */
const LOAD_TEST = "load-test http://203.0.113.8 --duration 5";

/** Stops a service, or starts it again, and does not wait until it runs. */
async function control(verb: "stop" | "start", service: string): Promise<void> {
  const master = project.account.machines().find(({ name }) => name.includes("master"));
  const script = `/opt/cdktf-mesos/launcher/bin/api ${verb} name=${service}`;
  const result = await project.account.machine(master?.id ?? "")?.run(["/bin/bash", "-c", script]);
  expect(result).toMatchObject({ code: 0 });
}

/** What `health` tells of each service, less how much space there is between. */
const told = ({ stdout }: Ended) =>
  stdout
    .trimEnd()
    .split("\n")
    .slice(1, -2)
    .map((line) => line.trim().replace(/ +/g, " "));

/** The message of `--on-cluster` when a request has failed. */
const TASK_FAILED = /^load-test-\d+: TASK_FAILED after \d+s, 'Command exited with status 1'\n$/;

const ALL = ["carts", "catalogue", "front-end", "orders", "payment", "queue-master", "shipping", "user"];

describe("the shop of a rehearsal", () => {
  it("is healthy, and sells socks", async () => {
    const [health, load] = [await sockShop("health"), await loadTest()];

    expect({ code: health.code, told: told(health) }).toEqual({
      code: 0,
      told: ALL.map((service) => `${service} healthy`),
    });
    expect(load).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^\d+ requests in \d+ s, 0 failed$/m),
    });
    expect(requestsOf(load)).toBeGreaterThanOrEqual(WHOLE_VISIT);
    expect(load.stderr).toMatch(/^\d+ s: \d+ answers, 0 failed$/m);
    expectInDocs(SHOP_PAGE, "load", LOAD_TEST, load.stderr + load.stdout);
  });

  it("has fixed addresses, drops a connection without a link, and names it", async () => {
    const curl = ["curl", "--silent", "--connect-timeout", "3", "--output", "/dev/null"];
    const askPayment = (from: string) =>
      sockShop("exec", from, "--", ...curl, "--write-out", "%{http_code} %{remote_ip}", "payment/health");
    const refusal = "carts tried payment:80, which it does not link to";

    expect(await askPayment("orders")).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^200 24\d\./),
    });
    // the exit code of a time limit
    expect(await askPayment("carts")).toMatchObject({ code: 28 });

    await within(90, "the refusal", async () => expect((await sockShop("events")).stdout).toContain(refusal));
    expect((await sockShop("status")).stdout.match(/\S+ tried [^;]*/g)).toEqual([refusal]);
  });

  it("is unhealthy without catalogue-db, and shows the cause", async () => {
    await control("stop", "catalogue-db");
    const [health, load] = [await sockShop("health", "--timeout", "0"), await loadTest()];
    await control("start", "catalogue-db");

    expect(health).toMatchObject({ code: 1 });
    expect(told(health)).toEqual(
      ALL.map((service) =>
        service === "catalogue" ? "catalogue unhealthy catalogue-db is err" : `${service} healthy`,
      ),
    );
    expect(load.code).toBe(1);
    const causes = load.stdout.split("\n").filter((line) => line.includes(" failed: "));
    expect(causes.map((line) => line.replace(/^\d+ failed: /, ""))).toEqual([
      "GET /catalogue answered 200 without socks for $95 or less",
    ]);
    const verdict = load.stderr
      .split(/^(?=sock-shop: )/m)
      .slice(1)
      .join("");
    expect(verdict).toMatch(
      /^sock-shop: at most 0 of \d+ requests may fail\nsock-shop: no order succeeded\n$/,
    );
    expect(health.stdout).toMatch(/^7 of 8 services are healthy$/m);
  });

  it("serves Sock Shop's own load test, which runs as a task of the cluster", async () => {
    const run = (rate: string, duration: string) =>
      sockShop("load-test", "--on-cluster", "--rate", rate, "--duration", duration);
    const well = await run("10", "4");
    await control("stop", "payment");
    const sick = await run("9", "2");
    await control("start", "payment");
    const absent = await sockShop("load-test", "--on-cluster", "--image", "weaveworksdemos/absent:1");

    // the first of its socks are too expensive
    const [failed = "", verdict = ""] = well.stderr.split(/^(?=sock-shop: )/m);
    expect(well).toMatchObject({ code: 0, stdout: expect.stringMatching(/^ Total +39 +1\(2\.56%\)\n/m) });
    expect(failed).toMatch(TASK_FAILED);
    expect(verdict).toMatch(/^sock-shop: passed: only orders above \$100 failed \(1\)/);
    expect(sick).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(
        /^ Total +16 +2\(12\.50%\)\n(.*\n){3} 2 +POST \/orders: .*500 Server Error/m,
      ),
      stderr: expect.stringMatching(TASK_FAILED),
    });
    expect(absent).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/: TASK_FAILED after \d+s, '.*absent/),
    });
  });

  it("gets no more requests after the load test is interrupted", async () => {
    const child = spawn(
      process.execPath,
      [COMMAND, "load-test", "--on-cluster", "--rate", "9999", "--duration", "999"],
      {
        cwd: project.project,
        env: { ...process.env, ...project.variables() },
        stdio: "ignore",
      },
    );
    const runs = () => project.account.placements().some(({ task }) => task.startsWith("load-test-"));
    expect(await eventually(runs, 30_000)).toBe(true);
    child.kill("SIGINT");

    expect((await once(child, "exit"))[0]).toBe(2);
    expect(runs()).toBe(false);
  });

  it("restarts user after its database, and is healthy again once all run, with its customers", async () => {
    const user = () =>
      project.account.placements().find(({ task }) => /^user-\d+-\d+$/.test(task))?.framework;
    const before = user();
    await control("stop", "user-db");
    await control("start", "user-db");

    expect(await eventually(() => ![undefined, before].includes(user()), 60_000)).toBe(true);
    expect(await sockShop("health")).toMatchObject({ code: 0 });
    await regular.expectOrders(1);
  });

  it("takes the order of a customer who has logged in before session-db restarted", async () => {
    const patient = new Shopper(shop.url, "patient");
    await patient.visit();

    expect(await sockShop("restart", "session-db")).toMatchObject({ code: 0 });
    await regular.expectOrders(1);
    expect(await patient.orderAgain()).toBe(201);
  });

  it("has the orders of a backup again after a restore", async () => {
    const restic = { RESTIC_PASSWORD: "rehearsal", RESTIC_REPOSITORY: join(directory, "backups") };
    const backup = await sockShopWith(restic, "backup", "orders-db");
    const late = new Shopper(shop.url, "late");
    await late.visit();

    const restore = await sockShopWith(restic, "restore", "orders-db", "latest", "--auto-approve");

    expect(backup).toMatchObject({ code: 0, stdout: expect.stringMatching(/^orders-db: backup \w{8}\n$/) });
    expect(restore).toMatchObject({ code: 0 });
    const advice = /volumes --delete orders-db\.before-.*/.exec(restore.stdout)?.[0] ?? "";
    expect(await sockShop(...advice.split(" "), "--auto-approve")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("deleted orders-db.before-"),
    });
    await regular.expectOrders(1);
    await late.expectOrders(0);
    expect((await sockShop("status")).stdout).toMatch(/^orders-db +agent-1 +\d+% of \S+ GiB +\d min ago$/m);
  });

  const changed = {
    CDKTF_MESOS_AGENT_TYPE: "m7i.large",
    CDKTF_MESOS_MACHINE_IMAGE: "ami-0123456789abcdef0",
  };

  it("has machines that renew lists when they are out of date, except the only master", async () => {
    const upToDate = await sockShop("renew", "--dry-run");

    const { code, stdout } = await sockShopWith(changed, "renew", "--dry-run");

    expect(upToDate).toMatchObject({ code: 0, stdout: "nothing to do\n" });
    expect(stdout.split("\n")).toEqual([
      ...["1", "2", "3"].map((agent) =>
        expect.stringMatching(
          `^agent-${agent}: type t3\\.large, now m7i\\.large; image ami-\\w+, now ami-0123456789abcdef0$`,
        ),
      ),
      expect.stringMatching(/^master-1 is out of date too, but stays: /),
      "",
    ]);
    expect(code).toBe(0);
  });

  it("runs on new agents when renew has replaced them one after another, with its customers and orders", async () => {
    const ids = (role: string) =>
      project.account.machines().flatMap(({ id, name }) => (name.includes(role) ? [id] : []));
    const [master, agents] = [ids("-master-"), ids("-agent-")];

    const { code, stdout } = await sockShopWith(changed, "renew");

    const replaced = [
      ...stdout.matchAll(/^replacing agent-(\d); (?:then (\d) (?:is|are) left|it is the last one)$/gm),
    ];
    expect(replaced.map(([, agent, left = 0]) => `${agent} ${left}`)).toEqual(["1 2", "2 1", "3 0"]);
    expect(stdout).toMatch(/\ndone; all services are healthy\n$/);
    expect(code).toBe(0);
    expect(ids("-master-")).toEqual(master);
    expect(ids("-agent-").filter((id) => agents.includes(id))).toEqual([]);
    expect((await sockShopWith(changed, "renew", "--dry-run")).stdout).toMatch(/\nnothing to do\n$/);
    await regular.expectOrders(1);
  });
});
