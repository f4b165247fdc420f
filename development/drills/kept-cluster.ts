// A lab's servers live in the process that has started it. So `--keep` waits on a socket, and runs Jest again for each later command.
import { once } from "node:events";
import { mkdirSync, rmSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { dirname, join, relative } from "node:path";
import { createInterface } from "node:readline";
import { print, type Request, session } from "../../__tests__/drills/harness/session";
import type { ListedCluster } from "./catalog";
import { runJest } from "./run-jest";

/** A line of JSON from the process that keeps a cluster. */
type ResponseLine =
  { readonly stream: "stdout" | "stderr"; readonly text: string } | { readonly passed: boolean };

/**
 * Starts a cluster, and plays drills on it for other commands until Ctrl-C. It stays up after a failed deploy too.
 *
 * @throws Error if it is kept already, or its lab does not start
 */
export async function keepCluster(cluster: ListedCluster, request: Omit<Request, "clusters">): Promise<void> {
  if (await isKept(cluster))
    throw new Error(`the cluster ${cluster.name} is kept already; press Ctrl-C in its terminal to remove it`);
  let printed = "";
  const play = async (only?: readonly string[]): Promise<boolean> => {
    const passed = await runJest([cluster], { ...request, only, keep: true });
    // A drill may have rebooted machines, or replaced the cluster.
    const instructions = await instructionsFor(cluster);
    if (instructions !== printed) print(instructions);
    printed = instructions;
    return passed;
  };
  let queue = play([]).then((passed) => {
    process.exitCode = passed ? 0 : 1;
  });
  const file = socketOf(cluster);
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  rmSync(file, { force: true });
  process.on("exit", () => rmSync(file, { force: true }));
  const server = createServer((socket) => {
    // If the other command is interrupted, its drills go on: they could otherwise leave the cluster broken.
    socket.on("error", () => undefined);
    const lines = createInterface({ input: socket }).on("error", () => undefined);
    lines.once("line", (line) => {
      const { only } = JSON.parse(line) as Pick<Request, "only">;
      queue = queue.then(() => respond(socket, () => play(only)));
    });
  }).listen(file);
  await Promise.all([queue, once(server, "close")]);
}

async function instructionsFor({ name, part }: ListedCluster): Promise<string> {
  const logins = await session.clusters.get(name)?.howToReach();
  if (logins === undefined) throw new Error(`the cluster ${name} has not started`);
  return [
    "",
    ...logins,
    "",
    `To play a drill on ${name}: sudo npm run drills -- ${part} --only NAME`,
    "To remove the cluster, press Ctrl-C in the terminal that keeps it.",
  ].join("\n");
}

/** Whether a `--keep` in this clone has the cluster. */
export async function isKept(cluster: ListedCluster): Promise<boolean> {
  const socket = connect(socketOf(cluster));
  return once(socket, "connect")
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

/**
 * Plays drills on a kept cluster, and returns whether they have passed.
 *
 * @throws Error if the cluster is removed meanwhile
 */
export async function playOnKept(cluster: ListedCluster, only?: readonly string[]): Promise<boolean> {
  process.stdout.write(
    `playing on the kept cluster ${cluster.name}, as soon as it is free; Ctrl-C here does not stop drills that have begun\n`,
  );
  const socket = connect(socketOf(cluster));
  socket.write(`${JSON.stringify({ only })}\n`);
  for await (const line of createInterface({ input: socket })) {
    const message = JSON.parse(line) as ResponseLine;
    if ("passed" in message) return message.passed;
    process[message.stream].write(message.text);
  }
  throw new Error(`the kept cluster ${cluster.name} was removed before the drills ended`);
}

/** Sends a copy of all output, and then the result. */
async function respond(socket: Socket, play: () => Promise<boolean>): Promise<void> {
  if (!socket.writable) return;
  const send = (message: ResponseLine): boolean => socket.write(`${JSON.stringify(message)}\n`);
  const undo = (["stdout", "stderr"] as const).map((stream) => {
    const write = process[stream].write.bind(process[stream]);
    process[stream].write = (text: string | Uint8Array, ...rest: unknown[]): boolean => {
      send({ stream, text: String(text) });
      return write(text, ...(rest as []));
    };
    return () => (process[stream].write = write);
  });
  const passed = await play().catch((error: Error) => {
    print(error.message);
    return false;
  });
  undo.forEach((restore) => restore());
  send({ passed });
  socket.end();
}

/** Relative, because the path of a socket has at most 107 bytes. */
function socketOf({ name }: ListedCluster): string {
  return relative(process.cwd(), join(__dirname, "../../.lab/kept", name));
}
