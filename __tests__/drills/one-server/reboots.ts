import { within } from "../../../simulation/lab/within";
import { backdate, FLAG, PLAN, TURN, TURN_SEC } from "../changes/night-reboots";
import { mustSucceed, runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import type { ServerStack } from "./server-stack";

const RECORDS = "/var/lib/cdktf-mesos/reboots";

/** Marks all hosts as needing a reboot. They must reboot by themselves, one at a time, and each once. */
export async function rebootForUpdates(stack: ServerStack): Promise<void> {
  const { all } = stack.cluster;
  const { machine: first } = stack.server;
  const since = `@${Math.floor(Date.now() / 1000)}`;
  const boots = all.map(({ bootId }) => bootId);
  const rebooted = () => all.filter(({ bootId }, index) => bootId !== boots[index]).length;
  await backdate(
    first,
    24 * 60,
    `${PLAN} /run/cdktf-mesos/*.service.lock ${RECORDS}/held ${RECORDS}/tried/*`,
  );
  for (const machine of all) await mustSucceed(machine, "touch", FLAG);
  for (let count = 1; count <= all.length; count++)
    await within(TURN_SEC, "the next reboot", () =>
      requireText("the rebooted hosts", `${rebooted()}`, `${count}`),
    );
  await within(TURN_SEC, "the last turn", () => mustSucceed(first, "test", "!", "-e", TURN));
  const log = await mustSucceed(first, "journalctl", "--merge", "--unit=mesos-reboots", `--since=${since}`);
  const steps = log.match(/(?<=\d )(is next to reboot|is back)/g) ?? [];
  requireText("the turns", steps.join(), all.map(() => "is next to reboot,is back").join());
  if (all.length === 1) requireText("the log of reboots", log, /all services are down until it is back/);
  await requireCleanStops(stack, since);
}

/** Makes `renew` change the only host in place, which no task may notice, and then reboot it. */
export async function renew(stack: ServerStack): Promise<void> {
  const { machine } = stack.server;
  const since = `@${Math.floor(Date.now() / 1000)}`;
  await runScript(machine, `sed -i 's/^NODE_GENERATION=.*/NODE_GENERATION="old"/' /etc/cdktf-mesos/node.env`);
  await stack.cluster.whileTasksGoOn(async () =>
    requireText(
      "the output of renew",
      await stack.run(["renew"]),
      /changing master-1 in place; it is the last one/,
    ),
  );
  await mustSucceed(machine, "touch", FLAG);
  requireText(
    "the output of renew",
    await stack.run(["renew"]),
    /all services will be down.*rebooting master-1; it is the last one/s,
  );
  await requireCleanStops(stack, since);
}

/** @throws Error unless MariaDB has shut down by itself and started again since then */
async function requireCleanStops({ cluster }: ServerStack, since: string): Promise<void> {
  // In containers, the real Mesos copies the whole image for each start.
  await within(TURN_SEC, "the restart", () => cluster.untilServing());
  const { machine } = await cluster.taskOf("blog-db");
  await within(60, "the log of MariaDB", async () => {
    const log = await runScript(
      machine,
      'journalctl --namespace=mesos-tasks --since="$1" | grep blog-db',
      since,
    );
    requireText("it", log, /mariadbd: Shutdown complete.*ready for connections/s);
  });
}
