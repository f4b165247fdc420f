import * as path from "node:path";
import { type Readable } from "node:stream";
import { text } from "node:stream/consumers";
import type { LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { mustSucceed } from "../lab-cluster";
import { requireText } from "../require-text";
import type { ContainerStack } from "./container-stack";
import { ASK_DB, CLIENTS, PORTS } from "./declared";

/** The tasks that have an application, and so a name server. */
const WITH_APPLICATION = ["web", "reader", "blog-db", "shop-db", "writer"];

/** For a task of each application and for one without any, the task that it must reach as `db`. */
const OWN_DB = { web: "blog-db", writer: "shop-db", db: "db" };

/** How often the databases are killed. */
const KILLS = 3;

/** Each agent forwards the ports of Redis and nginx for the allowed client, and not for the other. */
export async function checkPorts(stack: ContainerStack): Promise<void> {
  for (const address of Object.values(CLIENTS))
    await inLabNetwork(stack, "ip", "address", "replace", `${address}/32`, "dev", "lo");
  const services = [
    { protocol: "tcp", port: PORTS.redis, answer: /\bblog-db\b/ },
    { protocol: "udp", port: PORTS.udp, answer: /^nginx$/m },
  ];
  const check = async (agent: LabMachine, { protocol, port, answer }: (typeof services)[0]) => {
    const what = `${protocol} port ${port} of ${agent.address}`;
    const client = [process.execPath, path.join(__dirname, "client.js"), protocol];
    const ask = (source: string) =>
      inLabNetwork(stack, ...client, source, agent.address, String(port), "CONFIG GET dbfilename");
    await within(60, what, async () => requireText("the answer", await ask(CLIENTS.allowed), answer));
    requireText(`the answer of ${what} to another network`, await ask(CLIENTS.other), "");
  };
  await Promise.all(stack.cluster.agents.flatMap((agent) => services.map((one) => check(agent, one))));
}

/** A block and maintenance close the port of Redis as soon as the command has returned. */
export async function checkClosedPorts(stack: ContainerStack): Promise<void> {
  const client = [process.execPath, path.join(__dirname, "client.js"), "tcp", CLIENTS.allowed];
  for (const rule of [
    ["block", CLIENTS.allowed],
    ["maintenance", "blog-db"],
  ]) {
    await stack.sockShop("traffic", ...rule);
    try {
      for (const { address } of stack.cluster.agents) {
        const answer = await inLabNetwork(stack, ...client, address, String(PORTS.redis), "PING");
        requireText(`the answer of ${address} during ${rule.join(" ")}`, answer, "");
      }
    } finally {
      await stack.sockShop("traffic", ...rule, "--end");
    }
  }
}

/** Each application reaches its own `db`, and nginx finds an alias at 127.0.0.11. */
export async function checkNames(stack: ContainerStack): Promise<void> {
  for (const [task, db] of Object.entries(OWN_DB))
    await within(60, `\`db\` in ${task}`, async () => requireText("it", await stack.exec(task, ASK_DB), db));
  await stack.untilServed("/proxy/uploads/version", "reader");
}

/** Each agent has a name server for each of its tasks with an application, and no other. */
export function checkNameServers({ cluster }: ContainerStack): Promise<void> {
  return within(30, "the units mesos-aliases@", async () => {
    const tasks = (await cluster.tasks()).filter(({ name }) => WITH_APPLICATION.includes(name));
    for (const agent of cluster.agents) {
      const units = await mustSucceed(
        agent,
        "systemctl",
        "list-units",
        "--all",
        "--no-legend",
        "mesos-aliases@*",
      );
      const count = tasks.filter(({ machine }) => machine === agent).length;
      requireText(`those of ${agent.address}`, units, new RegExp(`^(?:.* running .*\\n){${count}}$`));
    }
  });
}

/** Both applications ask `db` all the time, while that of the blog and the plain one are killed together, and so may swap addresses. */
export async function killDatabases(stack: ContainerStack): Promise<void> {
  await checkNames(stack);
  const stop = `/dev/shm/stop-${Date.now()}`;
  const loop = `until [[ -e ${stop} ]]; do echo "answer=$(${ASK_DB})"; sleep 0.2; done 2>/dev/null`;
  const clients = (["web", "writer"] as const).map((task) => ({ task, output: stack.exec(task, loop) }));
  try {
    for (let kill = 0; kill < KILLS; kill++) await Promise.all(["blog-db", "db"].map((db) => stack.kill(db)));
    await checkNames(stack);
  } finally {
    for (const { task } of clients) await stack.exec(task, `touch ${stop}`);
  }
  for (const { task, output } of clients) {
    const lines = (await output).split("\n");
    const answered = lines.filter((line) => line !== "answer=");
    requireText(`the answers in ${task}`, [...new Set(answered)].join(), `answer=${OWN_DB[task]}`);
    stack.print(
      `${task} reached ${OWN_DB[task]} ${answered.length} times, and none ${lines.length - answered.length} times`,
    );
  }
  await checkNameServers(stack);
}

/** Runs a command in the network between the machines, and returns its output. */
function inLabNetwork({ project }: ContainerStack, ...argv: string[]): Promise<string> {
  return text(
    project.account.network.start(argv, { stdio: ["ignore", "pipe", "inherit"] }).stdout as Readable,
  );
}
