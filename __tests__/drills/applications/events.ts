import { within } from "../../../tools/simulation/lab/within";
import { reboot } from "../recovery/recoveries";
import { killContainer } from "../lab-cluster";
import type { Listed } from "../part";
import { requireText } from "../require-text";
import type { ApplicationStack } from "./application-stack";

/** Something that happens to all applications at once. They must then have all their data, and store more. */
export interface ApplicationEvent extends Listed {
  readonly play: (stack: ApplicationStack) => Promise<unknown>;
}

export const EVENTS: readonly ApplicationEvent[] = [
  { name: "applications-killed", title: "every service is killed", play: killAll },
  {
    name: "applications-updated",
    title: "an update uploads changed files, and keeps and lists those that tasks have changed",
    play: update,
  },
  {
    name: "applications-broken",
    title: "an update with broken code, settings and commands fails, and the old versions can still restart",
    play: failUpdate,
  },
  {
    name: "applications-restored",
    title: "a restore brings back exactly the data of the backup",
    play: backUpAndRestore,
  },
  {
    name: "applications-rebooted",
    title: "both machines reboot",
    play: ({ cluster }) => reboot(cluster.all),
  },
];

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
  const output = await stack.deploy(1);
  for (const site of stack.sites) site.setMistake(false);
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
    await stack.run(["restore", `${site.application.name}-data`]);
    site.entries = saved;
  });
}
