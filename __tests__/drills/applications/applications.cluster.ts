// Applications of other authors, from Compose files as their users write them, must keep what they store.
import { within } from "../../../simulation/lab/within";
import { reboot } from "../recovery/recoveries";
import { killContainer } from "../lab-cluster";
import { describeCluster, lab } from "../harness";
import { APPLICATIONS, prepareApplications } from "./application-lab";
import { checkDump, writeDump } from "./dump";
import { buildImages } from "./images/build-images";
import type { Site } from "./site";
import { WORDPRESS } from "./sites/wordpress";
import { requireText } from "../require-text";
import { ApplicationStack } from "./application-stack";

describeCluster(
  {
    name: "applications",
    masters: 1,
    agents: 1,
    machines: lab({ mesosDisk: true, prepare: prepareApplications }),
    start: async (place, { print }) => {
      const stack = await ApplicationStack.start(
        place,
        APPLICATIONS,
        await buildImages(APPLICATIONS, print),
        print,
      );
      return Object.assign(stack, {
        dump: writeDump((stack.sites[APPLICATIONS.indexOf(WORDPRESS)] as Site).folder),
      });
    },
    deploy: {
      title: "six applications are deployed, load a dump of 500 MB, and store data",
      play: (stack) => stack.deploy().then(() => stack.withEach((site) => site.setUp())),
    },
    check: (stack) => stack.use().then(() => checkDump(stack, stack.dump)),
    destroy: { title: "they are destroyed", play: (stack) => stack.run(["destroy", "--auto-approve"]) },
  },
  (drill) => {
    drill("applications-killed", "every service is killed", killAll);
    drill(
      "applications-updated",
      "an update uploads changed files, and keeps and lists those that tasks have changed",
      update,
      { lasting: true },
    );
    drill(
      "applications-broken",
      "an update with broken code, settings and commands fails, and the old versions can still restart",
      failUpdate,
    );
    drill("applications-restored", "a restore brings back exactly the data of the backup", backUpAndRestore);
    drill("applications-rebooted", "both machines reboot", ({ cluster }) => reboot(cluster.all));
  },
);

async function killAll({ cluster }: ApplicationStack): Promise<void> {
  const tasks = await cluster.tasks();
  // A worker exits when its database is gone, and could not be killed then.
  const isDatabase = ({ name }: { name: string }) => name.endsWith("-db");
  await Promise.all(tasks.filter((task) => !isDatabase(task)).map(killContainer));
  await Promise.all(tasks.filter(isDatabase).map(killContainer));
  await within(60, "the killed tasks", async () => {
    const left = (await cluster.tasks()).filter((task) =>
      tasks.some(({ framework }) => framework === task.framework),
    );
    requireText("those that run", left.map(({ name }) => name).join(), "");
  });
}

async function update(stack: ApplicationStack): Promise<void> {
  for (const site of stack.sites) site.writeRelease();
  let output = "";
  const ended = await stack.cluster.endedBy(async () => (output = await stack.deploy()));
  const [plan = ""] = /^mesos:\n(?: .*\n)+/m.exec(output) ?? [];
  for (const { conflict } of stack.sites.map(({ application }) => application))
    if (conflict)
      requireText("the plan", plan, new RegExp(`"./${conflict.file}" was changed both here and by a task`));
  const wanted = stack.sites.flatMap((site) => site.tasks(site.application.release.restarts));
  requireText(
    "the restarted tasks",
    ended
      .map(({ name }) => name)
      .sort()
      .join(),
    wanted.sort().join(),
  );
}

async function failUpdate(stack: ApplicationStack): Promise<void> {
  for (const site of stack.sites) site.setMistake(true);
  const output = await stack.deploy(1).finally(() => stack.sites.forEach((site) => site.setMistake(false)));
  for (const task of stack.sites.flatMap((site) => site.tasks([site.application.mistake.service])))
    requireText("the failures of the deploy", output, new RegExp(`^${task}: `, "m"));
  await stack.use();
  // A server that still runs would hide broken files in its volume.
  await killAll(stack);
  await stack.use();
  await stack.deploy();
}

async function backUpAndRestore(stack: ApplicationStack): Promise<void> {
  await stack.run(["backup"]);
  await stack.withEach(async (site) => {
    const saved = site.entries;
    // this entry must be gone afterwards
    await site.use();
    await stack.run(["restore", `${site.application.name}-data`, "--auto-approve"]);
    site.entries = saved;
  });
}
