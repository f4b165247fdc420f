import { setTimeout as sleep } from "node:timers/promises";
import { within } from "../../../simulation/lab/within";
import { requireText } from "../require-text";
import { request } from "../routes/request";
import { LEDGER_URL } from "./declared";
import type { ServerStack } from "./server-stack";

/** The least number of requests for each change, and the pause between two. */
const [REQUESTS, PAUSE_MS] = [500, 40];

interface Outcome {
  readonly entry: string;
  /** The status and the number of the service's start, or an error. */
  readonly answer: string;
  readonly seconds: number;
}

/** @throws Error unless a service with a volume serves each request exactly once, during an update and a restart */
export async function holdRequests(stack: ServerStack): Promise<void> {
  try {
    await stack.deploy({ ledger: "1" });
    await within(60, LEDGER_URL, async () =>
      requireText("the ledger", (await ask(stack, "starts")).body, /^1\n/),
    );
    const all = [
      ...(await postDuring(stack, "update", () => stack.deploy({ ledger: "2" }))),
      ...(await postDuring(stack, "restart", () => stack.run(["restart", "ledger"]))),
    ];
    expect([...new Set(all.map(({ answer }) => answer))]).toEqual(["200 1", "200 2", "200 3"]);
    const written = (await ask(stack, "entries")).body.trim().split("\n");
    expect(written.sort()).toEqual(all.map(({ entry }) => entry).sort());
  } finally {
    await stack.deploy({ ledger: undefined });
  }
}

function ask({ server }: ServerStack, path: string, body?: string): ReturnType<typeof request> {
  return request(LEDGER_URL + path, { connect: () => server.machine.connect(80), body, timeoutMs: 40_000 });
}

async function post(stack: ServerStack, entry: string): Promise<Outcome> {
  const began = performance.now();
  const answer = await ask(stack, "cgi-bin/add", `${entry}\n`).then(
    ({ status, body }) => `${status} ${body.trim()}`,
    String,
  );
  return { entry, answer, seconds: (performance.now() - began) / 1000 };
}

/** Sends requests at a steady rate, without waiting for their answers, until the change is done. */
async function postDuring(
  stack: ServerStack,
  name: string,
  change: () => Promise<unknown>,
): Promise<Outcome[]> {
  const sent: Promise<Outcome>[] = [];
  let isDone = false;
  const send = async (): Promise<void> => {
    while (!isDone || sent.length < REQUESTS) {
      sent.push(post(stack, `${name}-${sent.length}`));
      await sleep(PAUSE_MS);
    }
  };
  await Promise.all([send(), change().finally(() => (isDone = true))]);
  const all = await Promise.all(sent);
  const failed = all.filter(({ answer }) => !answer.startsWith("200 ")).length;
  const longest = Math.max(...all.map(({ seconds }) => seconds)).toFixed(1);
  stack.print(
    `        ${name}: ${failed} of ${all.length} requests failed, and the longest took ${longest} s`,
  );
  return all;
}
