// Unchanged Compose files with real programs must answer requests and keep their data.
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as net from "node:net";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { freePort } from "../../support/free-port";
import { reboot } from "../recovery/recoveries";
import { runScript } from "../lab-cluster";
import { describeCluster, lab } from "../harness";
import { buildImages } from "../images/image-layout";
import { composeImages, hubName } from "./images";
import { ComposeStack } from "./compose-stack";
import { upgradePostgres } from "./postgres-upgrade";

describeCluster(
  {
    name: "compose",
    masters: 1,
    agents: 2,
    machines: lab({
      prepare: async ({ source, print }) => ({
        images: await buildImages(composeImages(), source, print, hubName),
      }),
    }),
    start: ComposeStack.start,
    deploy: {
      title: "four applications from three Compose files answer requests, each with its own data",
      play: (stack) => stack.deploy(),
    },
    check: (stack) => stack.check(),
    destroy: { title: "they are destroyed", play: (stack) => stack.destroy() },
  },
  (drill) => {
    drill(
      "compose-connect",
      "`connect` reaches a database, whose published port is closed on all machines",
      connect,
    );
    drill(
      "compose-health",
      "`health` runs the checks of the Compose files, with their secrets",
      async ({ project }) => {
        const { code, output } = await project.cdktfMesos(["health"]);
        expect({ code, output }).toMatchObject({
          code: 0,
          output: expect.stringMatching(/notes-db +healthy[^]*queue-redis +healthy/),
        });
      },
    );
    drill("compose-restart", "the databases and the application behind the proxy are restarted", restart);
    drill(
      "compose-postgresql",
      "the manual's upgrade from PostgreSQL 15 to 17 keeps every row, and so does its way back",
      upgradePostgres,
      { lasting: true },
    );
    drill(
      "compose-renamed",
      "a database is renamed, and never runs twice",
      (stack) => changeBlog(stack, (text) => text.replace(/\bdb\b/g, "postgres"), ["blog-db", "blog-web"]),
      { lasting: true },
    );
    drill("compose-removed", "a database is removed, and added again", removeAndAdd);
    drill(
      "compose-reboot",
      "the agent with the data reboots",
      (stack) => reboot([stack.agent]).then(() => stack.cluster.untilHealthy()),
      { playedElsewhere: "container-reboot" },
    );
  },
);

const POSTGRES_PORT = 5432;

/** Those of notes, blog and wiki. */
const DATABASES = 3;

/** Prints the number of containers in which PostgreSQL runs. */
const COUNT_DATABASES = "ps -C postgres -o mntns= | grep '[0-9]' | sort -u | wc -l";

/**
 * Asks PostgreSQL whether it speaks TLS, which it answers with one letter.
 *
 * @see https://www.postgresql.org/docs/15/protocol-message-formats.html
 */
const SSL_REQUEST = Buffer.from("0000000804d2162f", "hex");

async function connect({ cluster, project }: ComposeStack): Promise<void> {
  const isOpen = (machine: LabMachine) =>
    machine.connect(POSTGRES_PORT).then(
      (socket) => Boolean(socket.destroy()),
      () => false,
    );
  // the firewall drops the packets, so no refusal comes
  const open = await Promise.all(cluster.all.map((one) => Promise.race([isOpen(one), sleep(10_000, false)])));
  if (open.includes(true)) throw new Error(`port ${POSTGRES_PORT} must be closed, got a connection`);
  const port = await freePort();
  let child: ChildProcess | undefined;
  const lines: string[] = [];
  const ended = project.cdktfMesos(["connect", "notes-db", `--port=${port}`], {
    onStart: (started) => (child = started),
    onLine: (line) => lines.push(line),
  });
  try {
    await within(180, "connect", async () => {
      const socket = net.connect(port, "localhost");
      socket.write(SSL_REQUEST);
      const answer = await once(socket, "data", { signal: AbortSignal.timeout(10_000) }).catch(String);
      socket.destroy();
      if (!/^[NS]$/.test(String(answer)))
        throw new Error(`PostgreSQL must answer, got ${String(answer)} after ${JSON.stringify(lines)}`);
    });
  } finally {
    child?.kill("SIGTERM");
    await ended;
  }
}

async function restart({ cluster, project }: ComposeStack): Promise<void> {
  const names = ["blog-db", "notes-app", "notes-db", "queue-redis", "wiki-db"];
  const restartOne = async (name: string) => {
    const { code, output } = await project.cdktfMesos(["restart", name]);
    if (code !== 0) throw new Error(`restart ${name} must exit with 0, got ${code}: ${output}`);
  };
  requireEnded(await cluster.endedBy(() => Promise.all(names.map(restartOne))), names);
}

async function removeAndAdd(stack: ComposeStack): Promise<void> {
  const whole = fs.readFileSync(blogFile(stack), "utf8");
  const [, name] = /depends_on: \[(\w+)\]/.exec(whole) ?? [];
  const withoutDatabase = whole.replace(/ +depends_on:[^]*\n(?=volumes:)/, "");
  await changeBlog(stack, () => withoutDatabase, [`blog-${name}`]);
  expect(await stack.unusedData()).toContain("blog-data/volumes/database");
  await changeBlog(stack, () => whole, []);
}

function blogFile({ folder }: ComposeStack): string {
  return path.join(folder, "blog/compose.yaml");
}

/**
 * Deploys a change of the blog's file, and counts the databases meanwhile.
 *
 * @param ending the tasks that must end, sorted; all others must go on
 */
async function changeBlog(
  stack: ComposeStack,
  change: (text: string) => string,
  ending: readonly string[],
): Promise<void> {
  fs.writeFileSync(blogFile(stack), change(fs.readFileSync(blogFile(stack), "utf8")));
  const counts: number[] = [];
  const deploy = stack.cluster.endedBy(() => stack.deploy());
  const settled = deploy.then(Boolean, Boolean);
  do counts.push(Number(await runScript(stack.agent, COUNT_DATABASES)));
  while (!(await Promise.race([settled, sleep(500, false)])));
  requireEnded(await deploy, ending);
  const most = Math.max(...counts, Number(await runScript(stack.agent, COUNT_DATABASES)));
  if (most !== DATABASES) throw new Error(`${DATABASES} databases must run at once at most, got ${most}`);
}

function requireEnded(tasks: readonly { readonly name: string }[], wanted: readonly string[]): void {
  expect(tasks.map(({ name }) => name).sort()).toEqual(wanted);
}
