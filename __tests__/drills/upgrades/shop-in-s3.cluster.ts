// The previous release's shop without a version. With its states in S3 it got the oldest defaults: no volumes, routes or protection.
import { cpSync, existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { APP, PROGRAMS } from "../../../development/package/extract-commit";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { S3_LOGIN, SimulatedS3 } from "../../support/simulated-s3";
import { describeCluster, lab, type RunOptions } from "../harness";
import { changingNothing, DEPLOY, migrationDrills } from "./migration-drills";
import { checkOut, OldCluster, PREVIOUS_RELEASE } from "./old-cluster";
import { deployOldShop, DESTROY, ONE_AGENT, restartDatabases, SHOP, SHOP_MIGRATION } from "./old-shop";

const ENV = { ...ONE_AGENT, ...S3_LOGIN };

interface ShopInS3 extends OldCluster {
  readonly s3: SimulatedS3;
  /** The checkout of the release. */
  readonly release: string;
}

describeCluster(
  {
    name: "shop-in-s3",
    masters: 1,
    agents: 1,
    machines: lab({ onlyContainers: true, settings: () => ENV }),
    start,
    deploy: {
      title: `${PREVIOUS_RELEASE} deploys the shop without a version, with its states in S3`,
      play: deployOldShop,
    },
    destroy: DESTROY,
    stop: ({ s3 }) => s3.close(),
  },
  (drill) => {
    const migrate = { title: "deploy migrates the shop with every order, and its states stay in S3", play };
    const after = ["s3-migrate"];
    drill.each(migrationDrills({ prefix: "s3", ...SHOP_MIGRATION, migrate }));
    drill("s3-volumes", "the orders survive a restart of the databases", restartDatabases, { after });
    drill(
      "s3-old-checkout",
      "a deploy from a checkout of the release is refused before any change",
      deployOldCode,
      { after },
    );
  },
);

async function start({ directory, startProject }: LabPlace, { print }: RunOptions): Promise<ShopInS3> {
  const s3 = await SimulatedS3.start();
  const release = checkOut(directory, PREVIOUS_RELEASE);
  const project = await startProject({
    source: release,
    context: { state: s3.shopState() },
    s3Port: s3.port,
  });
  return Object.assign(new OldCluster(project, { ...SHOP, env: ENV, print }), { s3, release });
}

async function play(shop: ShopInS3): Promise<void> {
  await shop.command(DEPLOY);
  expect([...shop.s3.objects.keys()].sort()).toEqual(["/states/mesos.tfstate", "/states/sock-shop.tfstate"]);
  for (const stack of SHOP.stacks) expect(shop.project.state(stack).resources).toEqual([]);
}

/** A colleague who has not pulled yet finds the migrated states in S3. */
async function deployOldCode(shop: ShopInS3): Promise<void> {
  for (const entry of [...APP, ...PROGRAMS].filter((name) => name !== "cdktf.json")) {
    rmSync(join(shop.project.project, entry), { recursive: true, force: true });
    if (existsSync(join(shop.release, entry)))
      cpSync(join(shop.release, entry), join(shop.project.project, entry), { recursive: true });
  }
  try {
    await changingNothing(shop, async () => {
      expect((await shop.cdktfDeploy(1)).slice(-5000)).toContain("needs_a_newer_cdktf_mesos");
    });
  } finally {
    SHOP_MIGRATION.install(shop);
  }
  await SHOP_MIGRATION.requireRows(shop);
}
