import { setTimeout as sleep } from "node:timers/promises";
import { within } from "../../../simulation/lab/within";
import { restartWithoutRegistry } from "../images/without-registry";
import { requireText } from "../require-text";
import type { ContainerStack } from "./container-stack";
import { DOWNLOAD_BYTES, OVERLAP_FILE } from "./declared";
import { checkNotes } from "./file-checks";

/** Time between the starts of two downloads, each of which takes 16 seconds. So some are open whenever nginx gets its signal. */
const DOWNLOAD_EVERY_MS = 2000;

/** A changed file restarts `web` alone, and no download breaks off. */
export async function updateUnderDownloads(stack: ContainerStack): Promise<void> {
  const version = String(Number(stack.declared.version) + 1);
  const downloads: Promise<string>[] = [];
  const download = () => stack.get("/download").then(({ length }) => `${length} bytes`, String);
  await stack.untilServed("/version", stack.declared.version);
  const timer = setInterval(() => downloads.push(download()), DOWNLOAD_EVERY_MS);
  const ended = await stack.cluster
    .endedBy(() => stack.deploy({ version }))
    .finally(() => clearInterval(timer));
  requireText("the downloads", [...new Set(await Promise.all(downloads))].join(), `${DOWNLOAD_BYTES} bytes`);
  requireText("the restarted tasks", ended.map(({ name }) => name).join(), "web");
  await stack.untilServed("/version", version);
  await untilLogged(stack, "web", /signal 3 \(SIGQUIT\) received/);
  stack.print(`all ${downloads.length} downloads are complete`);
}

/** The deploy shows nginx' complaint, and the masters still have the old files for the next replica. */
export async function failUpdate(stack: ContainerStack): Promise<void> {
  const output = await stack.failedDeploy({ version: "bad" });
  requireText("the output of the deploy", output, /unknown directive "mistake"/);
  await stack.cluster.untilServing();
  await stack.kill("web");
  await stack.untilServed("/version", stack.declared.version);
  await stack.untilServed("/token", stack.secret);
}

/** With the image's SIGINT, PostgreSQL ends the open session and shuts down cleanly. */
export async function stopDatabase(stack: ContainerStack): Promise<void> {
  const { database } = stack.declared;
  await withClient(stack, () => stack.sockShop("restart", database));
  await untilLogged(
    stack,
    database,
    /received fast shutdown request[^]*due to administrator command[^]*is shut down/,
  );
}

export async function restartLatest(stack: ContainerStack): Promise<void> {
  await restartWithoutRegistry(stack.cluster, stack.declared.database, (...args) => stack.sockShop(...args));
  await checkNotes(stack);
}

/** The old task has a client, so it stops only when its grace period ends. The new one must wait for that. */
export async function renameDatabase(stack: ContainerStack): Promise<void> {
  const { database: before } = stack.declared;
  const database = `${before}-renamed`;
  await stack.deploy({ stopsSlowly: true });
  await withClient(stack, () => stack.deploy({ database }));
  requireText("the mark of an overlap", await stack.exec(database, `ls ${OVERLAP_FILE}`), /No such file/);
  await checkNotes(stack);
  // It was killed, which shows that it had waited for its client.
  await untilLogged(stack, database, /was not properly shut down/);
}

/** Does something while a client uses its session with PostgreSQL, until the server ends it. */
async function withClient(stack: ContainerStack, act: () => Promise<unknown>): Promise<void> {
  const session = await stack.openSession();
  const use = async () => {
    for (;;) await Promise.all([session.query("SELECT 1"), sleep(1000)]);
  };
  const used = use().catch(() => undefined);
  await act().finally(() => session.close());
  await used;
}

/** Waits until the kept output of a task's replicas, also of those that have ended, has this text. */
function untilLogged(stack: ContainerStack, task: string, text: RegExp): Promise<void> {
  return within(30, `the log of ${task}`, async () =>
    requireText("it", await stack.sockShop("logs", task, "--since", "10m"), text),
  );
}
