import { openFront, type Front } from "../../tools/simulation/rehearsal/front";
import { Shopper } from "../tools/sock-shop/shopper";
import { plans } from "./deploy-output";
import { ReleasedCluster } from "./released-cluster";

const SHAPE = { CDKTF_MESOS_MASTER_COUNT: "3", CDKTF_MESOS_AGENT_COUNT: "2" };
const LARGER = { ...SHAPE, CDKTF_MESOS_AGENT_COUNT: "3" };

/** Declares the tests in which this version takes over, changes and destroys the shop of a release. */
export function describeShopTakeover(release: string): void {
  describe(`a cluster with volumes and routes, made by release ${release}`, () => {
    let cluster: ReleasedCluster;
    let shop: Front;
    let customer: Shopper;

    beforeAll(async () => {
      cluster = await ReleasedCluster.start(release, true);
      shop = await openFront(cluster.project.account);
      await cluster.deploy(SHAPE);
      customer = new Shopper(shop.url, "early");
      await customer.visit();
    });

    afterAll(async () => {
      shop.close();
      await cluster.close();
    });

    it("is taken over: every machine, task, password and order stays", async () => {
      await cluster.expectTakenOver(SHAPE, 5);

      expect(await customer.orders()).toBe(1);
    });

    it("has nothing left to change then", async () => {
      const output = await cluster.deploy(SHAPE);

      expect(plans(output)).toEqual([]);
      expect(output.match(/Resources: 0 added, 0 changed, 0 destroyed/g)).toHaveLength(2);
    });

    it("gives a new agent the passwords of the others and a router, and restarts no task for it", async () => {
      const before = await cluster.identities();

      await cluster.deploy(LARGER);

      const { machines, tasks, secrets } = await cluster.identities();
      expect(machines).toEqual(expect.arrayContaining(before.machines));
      expect(tasks).toMatchObject(before.tasks);
      expect(secrets["sock-shop-agent-3"]).toMatch(/^[0-9a-f]{64}$/);
      expect(secrets["sock-shop-agent-3"]).toBe(secrets["sock-shop-agent-1"]);
      expect(cluster.project.account.routers()).toHaveLength(3);
    });

    it("is destroyed, and nothing is left", () => cluster.expectDestroyed(LARGER));
  });
}
