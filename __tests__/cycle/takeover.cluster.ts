import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { RehearsedProject } from "../../tools/simulation/rehearsal/rehearsed-project";
import { openFront } from "../../tools/simulation/rehearsal/front";
import {
  FIRST_RELEASE,
  FOURTH_RELEASE,
  SECOND_RELEASE,
  THIRD_RELEASE,
} from "../../development/package/extract-commit";
import { Shopper } from "../tools/sock-shop/shopper";
import { plans } from "./deploy-output";
import { expectSuccess, ReleasedCluster } from "./released-cluster";
import { describeShopTakeover } from "./shop-takeover";
import { withoutCli } from "./without-cli";

const COMMAND = join(__dirname, "../../tools/bin/sock-shop.js");
const SHAPE = { CDKTF_MESOS_MASTER_COUNT: "3", CDKTF_MESOS_AGENT_COUNT: "2" };

// last-release.cluster.ts takes over the newest one.
describeShopTakeover(THIRD_RELEASE);
describeShopTakeover(FOURTH_RELEASE);

describe.each([FIRST_RELEASE, SECOND_RELEASE])("a cluster made by release %s", (commit) => {
  let cluster: ReleasedCluster;
  let project: RehearsedProject;
  const connected = commit === SECOND_RELEASE;

  beforeAll(async () => {
    cluster = await ReleasedCluster.start(commit, connected);
    project = cluster.project;
    await cluster.deploy(SHAPE);
  });

  afterAll(() => cluster.close());

  /** The health check with which a service starts next. */
  async function healthCheck(service: string): Promise<unknown> {
    const [master] = project.account.machines().filter(({ name }) => name.includes("master"));
    const read = `cat /opt/cdktf-mesos/launcher/tasks/${service}-1-*.json`;
    const result = await project.account.machine(master?.id ?? "")?.run(["/bin/bash", "-c", read]);
    return JSON.parse(result?.stdout ?? "").health_check;
  }

  it("stays as it is when the new version is deployed without its settings", async () => {
    const before = await cluster.identities();
    cluster.update();

    // Terraform itself: on a busy machine cdktf loses the end of a long output.
    expect((await project.cdktf(["synth"])).code).toBe(0);
    expect((await project.terraform("mesos", ["init", "-input=false"])).code).toBe(0);
    const apply = ["apply", "-input=false", "-auto-approve"];
    const { code, output } = await project.terraform("mesos", apply);

    expect(code).not.toBe(0);
    expect(output).toContain('"agentCount": 2');
    expect(output).toContain('"masterCount": 3');
    expect(await cluster.identities()).toEqual(before);
  });

  it("is taken over: every machine, task and password stays", async () => {
    await cluster.expectTakenOver(SHAPE, 5);

    // what a later release corrects applies to the next start
    expect(await healthCheck("carts")).toMatchObject({ timeout_seconds: 15, grace_period_seconds: 600 });
  });

  it("runs the commands of everyday work on its old machines, which restart nothing", async () => {
    const command = async (...args: string[]) => {
      const run = await project.cdktfMesos(args, { env: SHAPE });
      expectSuccess(run);
      return run.output;
    };
    const before = await cluster.identities();

    expect(await command("ps")).toMatch(/^own-1 +running/m);
    await command("scale", "own=2");
    expect((await cluster.identities()).tasks).toHaveProperty("own-2");
    await command("deploy", "own", "--auto-approve");
    expect(await cluster.identities()).toEqual(before);
    // Only connected tasks have containers, and print something.
    if (!connected) return;
    expect(await command("exec", "own", "--", "echo", "inside")).toBe("inside");
    expect(await command("logs", "--tail", "5")).toMatch(/-1 +std(out|err) +\|/);
  });

  it("has nothing left to change then: a new agent gets the passwords of the others, and only that is planned", async () => {
    const output = await cluster.deploy({ ...SHAPE, CDKTF_MESOS_AGENT_COUNT: "3" });

    // a machine, its joining, what empties it before it goes, and the wait for all; of the services, a copy of the edge router
    expect(plans(output)).toEqual([
      "4 to add, 1 to change, 1 to destroy",
      "1 to add, 0 to change, 1 to destroy",
    ]);
    const { "sock-shop-agent-3": added, "sock-shop-agent-1": old } = (await cluster.identities()).secrets;
    expect(added).toMatch(/^[0-9a-f]{64}$/);
    expect(added).toBe(old);
  });

  if (connected) {
    it("keeps customers and orders when move-data gives its databases volumes", async () => {
      const env = { ...process.env, ...project.variables(), ...SHAPE, CDKTF_MESOS_AGENT_COUNT: "3" };
      const sockShop = async (...args: string[]) =>
        (await promisify(execFile)(process.execPath, [COMMAND, ...args], { cwd: project.project, env }))
          .stdout;
      const shop = await openFront(project.account);
      try {
        const customer = new Shopper(shop.url, "early");
        await customer.visit();

        expect(await sockShop("move-data")).toMatch(/ volumes now: carts-db, orders-db, user-db\n$/);

        await Promise.all(["orders-db", "user-db"].map((service) => sockShop("restart", service)));
        await customer.expectOrders(1);
        expect(await sockShop("move-data")).toMatch(/^nothing to do/);
      } finally {
        shop.close();
      }
    });

    it("serves the same shop by a route when shopRoutes is set, and restarts only the front end for that", async () => {
      const env = { ...SHAPE, CDKTF_MESOS_AGENT_COUNT: "3" };
      const { machines, tasks } = await cluster.identities();
      expect(project.account.routers()).toEqual([]);

      const output = await cluster.deploy({ ...env, CDKTF_MESOS_SHOP_ROUTES: "true" });

      const stopped = output.search(/\["edge-router"\]: Destruction complete/);
      expect(stopped).toBeGreaterThan(0);
      expect(output.search(/SockShop_FrontEnd_\w+: Creating/)).toBeGreaterThan(stopped);
      const kept = Object.entries(tasks).filter(([name]) => !/^(edge-router|front-end)-/.test(name));
      expect(await cluster.identities()).toMatchObject({ machines, tasks: Object.fromEntries(kept) });
      expect(project.account.placements().filter(({ task }) => task.startsWith("edge-router"))).toEqual([]);
      expect(project.account.routers()).toHaveLength(3);
      const shop = await openFront(project.account);
      await new Shopper(shop.url, "early").expectOrders(1).finally(() => shop.close());

      const forgotten = await withoutCli(project, "deploy", ["mesos"], env);
      expect(forgotten.code).not.toBe(0);
      expect(forgotten.output).toContain('"shopRoutes": true');
    });
  }

  it("is destroyed, and nothing is left", async () => {
    await cluster.expectDestroyed({
      ...SHAPE,
      CDKTF_MESOS_AGENT_COUNT: "3",
      CDKTF_MESOS_SHOP_ROUTES: `${connected}`,
    });
  });
});
