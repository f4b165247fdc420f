// The first release on AWS: Weave runs in Docker, each task has a shell unit, and the shop's data is in its containers.
import type { ChildProcess } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { FIRST_RELEASE } from "../../../development/package/extract-commit";
import { describeCluster, lab } from "../harness";
import { DEPLOY, migrationDrills, requireRefusal } from "./migration-drills";
import { checkOut, OldCluster } from "./old-cluster";
import {
  deployOldShop,
  DESTROY,
  machinesWithDocker,
  oldArtifacts,
  ONE_AGENT,
  restartDatabases,
  SHOP,
  SHOP_MIGRATION,
} from "./old-shop";

describeCluster(
  {
    name: "oldest-aws",
    masters: 1,
    agents: 1,
    machines: lab({ onlyContainers: true, settings: () => ONE_AGENT }),
    start: async (place, { print }) => {
      const project = await place.startProject({
        source: checkOut(place.directory, FIRST_RELEASE),
        context: { artifacts: oldArtifacts(place) },
      });
      return new OldCluster(project, { ...SHOP, env: ONE_AGENT, print });
    },
    deploy: { title: `${FIRST_RELEASE} deploys the shop on AWS, which takes orders`, play: deployOldShop },
    destroy: DESTROY,
  },
  (drill) => {
    const title = "a migration is interrupted, and the next deploy completes it with every order";
    drill.each(migrationDrills({ prefix: "aws", ...SHOP_MIGRATION, migrate: { title, play: migrateTwice } }));
    drill("aws-volumes", "the orders survive a restart of the databases", restartDatabases, {
      after: ["aws-migrate"],
    });
  },
);

async function migrateTwice(shop: OldCluster): Promise<void> {
  await interruptRenewal(shop);
  await requireRefusal(shop);
  await shop.command(DEPLOY);
  expect(await machinesWithDocker(shop)).toEqual([]);
}

/** Presses Ctrl-C once a machine has lost its Docker. The old databases are gone by then, and the new ones do not run yet. */
async function interruptRenewal(shop: OldCluster): Promise<void> {
  let child: ChildProcess | undefined;
  const run = shop.start(DEPLOY, { onStart: (started) => (child = started) });
  const { length } = shop.cluster.all;
  // A machine that restarts cannot be asked.
  const count = () =>
    machinesWithDocker(shop).then(
      (found) => found.length,
      () => length,
    );
  while (child?.exitCode === null && (await count()) === length) await sleep(1000);
  child?.kill("SIGINT");
  expect((await run).code).toBe(130);
}
