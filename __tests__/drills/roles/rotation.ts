/** The drill in which AWS rotates a database's password. */
import { secretArn } from "../../../simulation/lab/secret-values";
import { within } from "../../../simulation/lab/within";
import { mustSucceed } from "../lab-cluster";
import { DATABASE_SECRET } from "./declared";
import { command, putPassword, type RoleStack } from "./role-stack";

/** Time limit for a look of the launcher, which is due every 30 seconds, and for the restarts. */
const ROTATION_SEC = 150;

export async function rotatePassword(stack: RoleStack, report: (figure: string) => void): Promise<void> {
  const { cluster, secrets } = stack;
  await command(stack, "stop spare");
  // A launcher that has just taken the lead would find the old tasks by their age instead.
  await untilNextLook(stack);
  const rotatedAt = Date.now();
  const password = putPassword(secrets);
  const ended = await cluster.endedBy(() =>
    within(ROTATION_SEC, "the new password", async () =>
      expect(await startsWith(stack, password)).toEqual(["reader", "reader"]),
    ),
  );
  report(`both replicas had it after ${Math.round((Date.now() - rotatedAt) / 1000)} s`);
  expect(ended.map(({ name }) => name)).toEqual(["reader", "reader"]);

  await cluster.whileTasksGoOn(async () => {
    expect(await command(stack, "deploy --auto-approve")).toContain("mesos: no changes");
    await untilNextLook(stack);
    // The next launcher knows nothing of these restarts.
    await mustSucceed((await cluster.leading()).master, "systemctl", "restart", "mesos-launcher");
    await untilNextLook(stack);
    expect((await cluster.tasks()).map(({ name }) => name)).not.toContain("spare");
    await command(stack, "start spare");
    await untilNextLook(stack);
  });
  expect(await startsWith(stack, password)).toEqual(["reader", "reader", "spare"]);
  await cluster.untilServing();
}

function untilNextLook({ secrets }: RoleStack): Promise<void> {
  const { length } = secrets.reads;
  return within(ROTATION_SEC, "a look at the secret", () =>
    expect(secrets.reads.slice(length)).toContain(secretArn(DATABASE_SECRET)),
  );
}

/** The service of each task that has started with a password. */
async function startsWith({ cluster }: RoleStack, password: string): Promise<string[]> {
  const journals = cluster.agents.map((agent) =>
    mustSucceed(agent, "journalctl", "--namespace=mesos-tasks", "--output=cat"),
  );
  const text = (await Promise.all(journals)).join("\n");
  return (text.match(new RegExp(`\\w+(?= has ${password}$)`, "gm")) ?? []).toSorted();
}
