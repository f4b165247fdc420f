import { join } from "node:path";
import { updateApp } from "../../../development/package/update-app";
import { openRoutes } from "../../../simulation/lab/open-routes";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { readCdktfJson } from "../../../client/stacks/cdktf-json";
import { Shopper } from "../../cli/sock-shop/shopper";
import { changeContext } from "../edit-project";
import type { Step } from "../harness";
import { mustSucceed } from "../lab-cluster";
import { type OldCluster, PROGRAM, REPOSITORY } from "./old-cluster";

/** Options of every shop, whose user runs the commands of this work tree. */
export const SHOP = { stacks: ["mesos", "sock-shop"], program: join(REPOSITORY, PROGRAM) };

/** One agent on AWS with room for the whole shop. */
export const ONE_AGENT = { CDKTF_MESOS_AGENT_COUNT: "1", CDKTF_MESOS_AGENT_TYPE: "t3.2xlarge" };

const CUSTOMERS = ["ada", "grace", "linus"];

/** `context.artifacts` for a release whose machines download Mesos-DNS and Weave's script. */
export function oldArtifacts({ standIns }: LabPlace): object {
  return { ...standIns.routes, ...standIns.routesOfOldClusters, node: undefined };
}

/** Replaces the app by that of this work tree, and deletes the keys that it refuses. */
function install({ project }: OldCluster): void {
  updateApp(project.project);
  const artifacts = readCdktfJson(project.project).context?.artifacts as object;
  changeContext(project, { artifacts: { ...artifacts, mesosDns: undefined, weave: undefined } });
}

/** Deploys the shop of a release, in which some customers then place an order. Its databases have no volumes. */
export async function deployOldShop(shop: OldCluster): Promise<void> {
  await shop.cdktfDeploy();
  await asCustomers(shop, CUSTOMERS, async (customer, url) => {
    await within(60, "the catalogue", async () => expect((await fetch(`${url}/catalogue`)).ok).toBe(true));
    await customer.visit();
  });
}

/** The members of `Migration` that all shops share. */
export const SHOP_MIGRATION = {
  install,
  requireRows: (shop: OldCluster): Promise<void> =>
    asCustomers(shop, CUSTOMERS, (customer) => customer.expectOrders(1)),
};

/** Restarts the databases, which must have their rows in volumes by now. The shop must then take another order. */
export async function restartDatabases(shop: OldCluster): Promise<void> {
  await shop.command(["restart", "user-db", "orders-db"]);
  await SHOP_MIGRATION.requireRows(shop);
  await asCustomers(shop, [`new${Date.now()}`], (customer) => customer.visit());
}

/** The last test of a cluster. */
export const DESTROY: Step<OldCluster> = {
  title: "the migrated cluster is destroyed, and its states are empty",
  play: async (old) => {
    await old.command(["destroy", "--auto-approve"]);
    expect(await old.resources()).toEqual([]);
  },
};

/** The addresses of the machines on which Docker is installed. */
export async function machinesWithDocker({ cluster }: OldCluster): Promise<string[]> {
  const found = cluster.all.map(async (machine) =>
    (await mustSucceed(machine, "find", "/usr/bin", "-name", "docker")) === "" ? [] : machine.address,
  );
  return (await Promise.all(found)).flat();
}

async function asCustomers(
  { project }: OldCluster,
  names: readonly string[],
  act: (customer: Shopper, url: string) => Promise<unknown>,
): Promise<void> {
  const { url, close } = await openRoutes(project.account);
  try {
    for (const name of names) await act(new Shopper(url, name), url);
  } finally {
    close();
  }
}
