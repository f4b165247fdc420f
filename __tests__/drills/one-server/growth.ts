import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { takeAddresses } from "../hosts/footprint";
import { mustSucceed, runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { request } from "../routes/request";
import { HELLO_URL } from "./declared";
import type { ServerStack } from "./server-stack";

const FOLDER = "/var/lib/cdktf-mesos-volumes/one/blog-data";

/** Prints a checksum of the blog's theme with its owners, modes and ACLs, and fails without the record of uploads. */
const THEME = `set -eo pipefail; cd ${FOLDER}; test -s .cdktf-mesos-uploads; cd "$(find data -type d -name journal | sort | tail -n 1)"; test -e style.css
tar --create --sort=name --numeric-owner --acls --pax-option=exthdr.name=x,delete=atime,delete=ctime . | sha256sum`;

/** Moves the blog's volume to the second agent, which joins in the same command unless an earlier drill has added it. */
export async function moveVolume(stack: ServerStack): Promise<void> {
  const { host, machine } =
    stack.hosts.find(({ role }) => role === "agent") ?? (await stack.addHost("agent"));
  const theme = await runScript(stack.server.machine, THEME);
  stack.declare({ agents: [...new Set([...stack.declared.agents, host])], volumeHost: host });
  requireText("the refusal", await stack.run(["deploy", "--auto-approve"], 1), /npx cdktf-mesos move-volume/);
  const ended = await stack.cluster.endedBy(async () => {
    requireText("the output", await stack.run(["move-volume", "--auto-approve"]), /Down until .*blog-db/);
    await takeAddresses(stack.hosts);
  });
  requireText("the restarted services", ended.map(({ name }) => name).join(), /^(blog-[\w-]+,?)+$/);
  requireText(
    "the database's agent",
    (await stack.cluster.taskOf("blog-db")).machine.address,
    machine.address,
  );
  requireText("the theme", await runScript(machine, THEME), theme);
  await runScript(stack.server.machine, `test ! -e ${FOLDER} && test -d ${FOLDER}.moved-*/data`);
}

/** Adds two hosts that are master and agent. The first try fails while the second master joins. No task may notice either. */
export async function addMasters(stack: ServerStack): Promise<void> {
  // With two agents, one replica of `hello` is certain to run on the master that `loseLeader` switches off.
  if (stack.hosts.length === 1) await stack.addHost("agent");
  await stack.deploy({ agents: stack.hosts.map(({ host }) => host), spread: true });
  const { cluster, declared } = stack;
  const [second, third] = [await stack.addHost("master-agent"), await stack.addHost("master-agent")];
  const added = [second.host, third.host];
  const certificate = await stack.certificateAt(stack.server.machine);
  stack.declare({ masters: [...declared.masters, ...added], agents: [...declared.agents, ...added] });
  await cluster.whileTasksGoOn(async () => {
    // A folder in its place fails the upload of the secrets.
    const obstacle = "/home/admin/.cdktf-mesos/join.env";
    await mustSucceed(
      second.machine,
      "runuser",
      "--user=admin",
      "--",
      "sh",
      "-c",
      `umask 077; mkdir -p ${obstacle}`,
    );
    requireText("the output", await stack.run(["add-masters", "--auto-approve"], 2), /back to leading alone/);
    await cluster.untilServing();
    requireText(
      "the refusal",
      await stack.run(["deploy", "--auto-approve"], 1),
      /npx cdktf-mesos add-masters/,
    );
    await mustSucceed(second.machine, "rm", "-r", obstacle);
    await whileAnswering(stack, stack.server.machine, 0, () => stack.run(["add-masters", "--auto-approve"]));
    await takeAddresses(stack.hosts);
    await cluster.untilHealthy();
  });
  requireText("the certificate", await stack.certificateAt(third.machine), certificate);
}

/** Cuts the power of the leading master. `hello` must keep answering, and the next leader must be able to start it. */
export async function loseLeader(stack: ServerStack): Promise<void> {
  const { cluster } = stack;
  const { master } = await cluster.leading();
  const other = cluster.masters.find((one) => one !== master) as LabMachine;
  const certificate = await stack.certificateAt(other);
  const replicas = async () => (await cluster.tasks()).filter(({ name }) => name === "hello");
  requireText("the leader", master.address, stack.server.machine.address);
  requireText(
    "its replicas",
    `${(await replicas()).filter(({ machine }) => machine === master).length}`,
    "1",
  );
  // The request that is on its way to that replica may fail.
  await whileAnswering(stack, other, 1, async () => {
    await master.pullPlug();
    await within(300, "two replicas on the other hosts", async () => {
      const running = (await replicas()).filter(
        ({ machine, state }) => machine !== master && state === "TASK_RUNNING",
      );
      requireText("their number", `${running.length}`, "2");
    });
  });
  requireText("the certificate", await stack.certificateAt(other), certificate);
  await master.switchOn();
}

/** @throws Error if more than `mostFailures` requests to `hello` fail at a machine's router meanwhile */
async function whileAnswering(
  { print }: ServerStack,
  router: LabMachine,
  mostFailures: number,
  act: () => Promise<unknown>,
): Promise<void> {
  const state = { isDone: false, sent: 0, slowestMs: 0 };
  const failures: string[] = [];
  const ask = async () => {
    for (; !state.isDone; state.sent++) {
      const began = Date.now();
      await request(HELLO_URL, { connect: () => router.connect(80) })
        .then(({ body }) => requireText("the answer", body, "hello"))
        .catch(({ message }: Error) => failures.push(`${new Date().toISOString()} ${message}`));
      state.slowestMs = Math.max(state.slowestMs, Date.now() - began);
      await sleep(500);
    }
  };
  await Promise.all([ask(), act().finally(() => (state.isDone = true))]);
  print(
    `        ${failures.length} of ${state.sent} requests failed; the slowest took ${state.slowestMs} ms`,
  );
  if (failures.length > mostFailures)
    throw new Error(`hello must keep answering, got: ${failures.slice(0, 5).join("; ")}`);
}
