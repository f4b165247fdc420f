// Real programs that look a name up once must follow its service through updates and crashes.
import { derivedAddress } from "../../../machines/launcher/addresses/assignments";
import type { LabCommandResult } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { hubName } from "../compose/images";
import { describeCluster, lab } from "../harness";
import { APP_IMAGES, taskNameOf } from "../images/app-images";
import { buildImages, type BuiltImage } from "../images/image-layout";
import {
  asTask,
  connectCommand,
  connectToHost,
  inContainer,
  inNetworkOf,
  mustSucceed,
  runScript,
} from "../lab-cluster";
import { AddressStack, ANSWER_SEC } from "./address-stack";
import { EDGE_PORT, NODE_IMAGE, SIDE_PORT } from "./declared";

const imageOf = (name: string) => APP_IMAGES.find((one) => taskNameOf(one) === name) as BuiltImage;

const IMAGES: readonly BuiltImage[] = [
  imageOf("nginx"),
  { ...imageOf("postgres"), packages: [...imageOf("postgres").packages, "pgbouncer"] },
  // The same layer as in other parts.
  { image: NODE_IMAGE, packages: ["nodejs", "iputils-ping"], files: [], settings: { Cmd: ["node"] } },
];

describeCluster(
  {
    name: "addresses",
    masters: 1,
    agents: 2,
    machines: lab({
      prepare: async ({ source, print }) => ({ images: await buildImages(IMAGES, source, print, hubName) }),
    }),
    start: AddressStack.start,
    deploy: { title: "a plain nginx reaches its application", play: (stack) => stack.deploy() },
    check: (stack) => stack.untilAnswering(),
    destroy: { title: "the destroy leaves no rules and no route", play: (stack) => stack.destroy() },
  },
  (drill) => {
    drill("addresses-closed", "only declared connections are open, also with host ports", tryConnections);
    drill(
      "addresses-updates",
      "three updates behind nginx lose no request, and a flow of UDP follows",
      update,
    );
    drill("addresses-crash", "the application behind nginx is killed", crash);
    drill("addresses-pool", "PgBouncer follows a restarted PostgreSQL", restartDatabase);
    drill(
      "addresses-follower",
      "`mesos-network` is killed, and the agents' own rules are deleted",
      killFollowers,
    );
    drill("addresses-opt-in", "the cluster opts out and in again, and no task restarts", optOutAndIn);
  },
);

/** A client, a server and its port, and whether that connection is declared. */
const CONNECTIONS = [
  ["plain-pool", "plain-app", 3000, true],
  ["plain-app", "plain-app", 3000, true],
  ["plain-pool", "plain-db", 5432, true],
  ["edge", "plain-proxy", 80, true],
  ["edge", "side", SIDE_PORT, true],
  ["side", "side", SIDE_PORT, true],
  ["plain-app", "plain-db", 5432, false],
  ["plain-app", "side", SIDE_PORT, false],
  ["edge", "plain-db", 5432, false],
  ["side", "edge", EDGE_PORT, false],
] as const;

/** The exit code of `timeout`. */
const TIMED_OUT = 124;

async function tryConnections({ cluster }: AddressStack): Promise<void> {
  const tasks = await cluster.tasks();
  for (const [from, to, port, isOpen] of CONNECTIONS) {
    for (const { machine, id } of tasks.filter(({ name }) => name === from)) {
      const connect = async () => {
        const { code, stderr } = await asTask(machine, id, ...connectToHost(derivedAddress(to), port, 2));
        if (code !== (isOpen ? 0 : TIMED_OUT))
          throw new Error(`${id} must ${isOpen ? "" : "not "}reach ${to}, got exit code ${code} ${stderr}`);
      };
      await (isOpen ? within(ANSWER_SEC, to, connect) : connect());
    }
  }
}

function outputOf({ code, stdout, stderr }: LabCommandResult): string {
  if (code !== 0) throw new Error(`the client must succeed, got exit code ${code}: ${stderr}`);
  return stdout.trim();
}

/** Always from the same port, so that all datagrams are one flow. */
const ASK_BY_UDP = `alarm 2; my $s = IO::Socket::INET->new(Proto => "udp", LocalPort => 4000, PeerAddr => "$ARGV[0]:3000");
  $s->send("?"); $s->recv(my $answer, 99); print $answer`;

async function update(stack: AddressStack): Promise<void> {
  const { machine, id } = await stack.cluster.taskOf("plain-pool");
  const command = ["perl", "-MIO::Socket::INET", "-e", ASK_BY_UDP, derivedAddress("plain-app")];
  const untilUdpAnswers = () =>
    within(ANSWER_SEC, "the flow of UDP", async () => {
      const answer = outputOf(await inNetworkOf(machine, id, ...command));
      if (answer !== String(stack.declared.version)) throw new Error(`got version ${answer}`);
    });
  await untilUdpAnswers();
  await stack.losingNothing(2000, async () => {
    for (let count = 0; count < 3; count++) {
      await stack.deploy({ version: stack.declared.version + 1 });
      await stack.untilAnswering();
      await untilUdpAnswers();
    }
  });
}

/** A client that restarts would look the name up again, and prove nothing. */
async function endingOnly(
  { cluster }: AddressStack,
  name: string,
  act: () => Promise<unknown>,
): Promise<void> {
  const ended = (await cluster.endedBy(act)).map((task) => task.name).join(", ");
  if (ended !== name) throw new Error(`only ${name} must restart, got ${ended || "none"}`);
}

/** Kills the program of the task whose network this runs in. */
const KILL_SERVER = `kill -KILL "$(ss -Hltnp 'sport = :3000' | grep -Po 'pid=\\K\\d+')"`;

async function crash(stack: AddressStack): Promise<void> {
  const { machine, id } = await stack.cluster.taskOf("plain-app");
  await endingOnly(stack, "plain-app", async () => {
    outputOf(await inNetworkOf(machine, id, "bash", "-c", KILL_SERVER));
    await stack.untilAnswering();
  });
}

async function restartDatabase(stack: AddressStack): Promise<void> {
  const { machine, id } = await stack.cluster.taskOf("plain-pool");
  const psql = "timeout 10 /usr/lib/postgresql/15/bin/psql -h 127.0.0.1 -p 6432 -U postgres -Atc".split(" ");
  const server = async () => outputOf(await inContainer(machine, id, ...psql, "SELECT inet_server_addr()"));
  const before = await within(ANSWER_SEC, "the database", server);
  await endingOnly(stack, "plain-db", async () => {
    const { code, output } = await stack.project.cdktfMesos(["restart", "plain-db"]);
    if (code !== 0) throw new Error(`restart must exit with 0, got ${code}: ${output}`);
    await within(ANSWER_SEC, "the database", async () => {
      if ((await server()) === before) throw new Error(`it is still at ${before}`);
    });
  });
}

async function killFollowers(stack: AddressStack): Promise<void> {
  const deletion = "nft delete table ip cdktf_mesos_addresses";
  await stack.losingNothing(200, async () => {
    for (const agent of stack.cluster.agents) {
      for (const script of [deletion, `systemctl kill --signal=SIGKILL mesos-network && ${deletion}`]) {
        await runScript(agent, script);
        await within(ANSWER_SEC, "the agent's own rules", () =>
          mustSucceed(agent, ...connectCommand("plain-app", 3000)),
        );
      }
    }
  });
}

async function optOutAndIn(stack: AddressStack): Promise<void> {
  await stack.cluster.whileTasksGoOn(async () => {
    await stack.deploy({ fixedAddresses: false });
    await within(ANSWER_SEC, "the removal of the rules", () => stack.requireNoRules());
    await stack.deploy({ fixedAddresses: true });
  });
}
