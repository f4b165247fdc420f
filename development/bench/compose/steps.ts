import { setTimeout as sleep } from "node:timers/promises";
import type { Edit, Service } from "./application";
import type { Step } from "./selection";
import type { Side } from "./side";
import { ask, type Disruption, disruptionOf, now, Traffic, type Visit } from "./traffic";
import type { Workspace } from "./workspace";

/** The figure of a step. For the store, it is the longest wait of a visitor. */
export interface Outcome {
  readonly seconds: number;
  /** For a deploy, the seconds until it has ended. */
  readonly ended?: number;
  readonly disruption?: Disruption;
}

/** The side that is being measured, and its settings. */
export interface Turn {
  readonly workspace: Workspace;
  readonly side: Side;
  /** The store gets at least so many requests. */
  readonly requests: number;
}

/** Seconds from a command until it has ended, and until the new container has answered. */
interface Replacement {
  readonly ended: number;
  readonly answered: number;
  readonly visits: readonly Visit[];
}

/** How long a service may take to answer after the command has ended. */
const PATIENCE_SEC = 60;

/** Each step measures one command, and checks its effect. */
export const PLAYS: Readonly<Record<Step, (turn: Turn) => Promise<Outcome>>> = {
  first: async (turn) => {
    const outcome = await timed(turn.side, turn.side.deploy);
    await answers(turn);
    return outcome;
  },
  unchanged: async (turn) => {
    const before = await answers(turn);
    const outcome = await timed(turn.side, turn.side.deploy);
    if ((await answers(turn)) !== before) throw new Error("a deploy without changes has restarted a service");
    return outcome;
  },
  ps: ({ side }) => timed(side, "ps", "store"),
  logs: ({ side }) => timed(side, "logs web", "listening"),
  exec: ({ side }) => timed(side, "exec web true"),
  variable: (turn) => update(turn, turn.side.deploy, "web"),
  source: (turn) => update(turn, turn.side.build, "source"),
  restart: async (turn) => {
    const { ended, answered } = await replace(turn, "web", "restart web");
    return { seconds: Math.max(ended, answered) };
  },
  scale: async ({ side }) => {
    const outcome = await timed(side, "scale web=2");
    const { connections } = side.link;
    await side.run("scale web=1");
    side.link.connections = connections;
    return outcome;
  },
  "volume-update": (turn) => disrupt(turn, turn.side.deploy, "store"),
  "volume-restart": (turn) => disrupt(turn, "restart store"),
};

async function timed(side: Side, words: string, expected = ""): Promise<Outcome> {
  const began = now();
  const output = await side.run(words);
  if (!output.includes(expected)) throw new Error(`${words} must print "${expected}", got:\n${output}`);
  return { seconds: now() - began };
}

async function update(turn: Turn, words: string, edit: Edit): Promise<Outcome> {
  const { answered, ended } = await replace(turn, "web", words, edit);
  return { seconds: answered, ended };
}

async function disrupt(turn: Turn, words: string, edit?: Edit): Promise<Outcome> {
  const { visits } = await replace(turn, "store", words, edit);
  const disruption = disruptionOf(visits, (await ask(`${turn.side.urls.store}/served`)).split("\n"));
  return { seconds: disruption.wait, disruption };
}

/** Sends requests to a service while a command replaces its container. */
async function replace(turn: Turn, service: Service, words: string, edit?: Edit): Promise<Replacement> {
  const { application, urls } = turn.side;
  const old = await answerOf(turn, service);
  const isNew = ({ answer = old }: Visit): boolean =>
    answer !== old && application.isCurrent(service, answer);
  if (edit) application.edit(edit);
  const traffic =
    service === "store" ? new Traffic(urls.store, "POST", 50) : new Traffic(urls.web, "GET", 10);
  const { visits } = traffic;
  try {
    const began = now();
    const { seconds: ended } = await timed(turn.side, words);
    const first = await waitFor(turn, `the new ${service}`, async () => visits.find(isNew));
    if (service === "store") await waitFor(turn, "enough requests", async () => visits[turn.requests]);
    await turn.workspace.bounded("the last requests", () => traffic.stop());
    return { ended, answered: first.ended - began, visits };
  } finally {
    void traffic.stop();
  }
}

async function answers(turn: Turn): Promise<string> {
  return (await answerOf(turn, "web")) + (await answerOf(turn, "store"));
}

function answerOf(turn: Turn, service: Service): Promise<string> {
  return waitFor(turn, `an answer of ${service}`, async () => {
    const answer = await ask(turn.side.urls[service]).catch(() => "");
    return turn.side.application.isCurrent(service, answer) ? answer : undefined;
  });
}

async function waitFor<T>({ workspace }: Turn, what: string, look: () => Promise<T | undefined>): Promise<T> {
  for (const end = now() + PATIENCE_SEC; now() < end; await sleep(100)) {
    const found = await workspace.bounded(what, look);
    if (found !== undefined) return found;
  }
  throw new Error(
    `gave up waiting for ${what} after ${PATIENCE_SEC} s; set VERBOSE=1 to see the commands' output`,
  );
}
