import { setTimeout as sleep } from "node:timers/promises";
import type { Edit, Service } from "./application";
import type { Step } from "./selection";
import type { Side } from "./side";
import { fetchText, type Disruption, disruptionOf, now, Traffic, type Visit } from "./traffic";
import type { Workspace } from "./workspace";

/** The figure of a step. For the store, it is the longest wait of a visitor. */
export interface Outcome {
  readonly seconds: number;
  /** For a deploy, the seconds until it has ended. */
  readonly ended?: number;
  readonly disruption?: Disruption;
}

/** The side that is being measured, and its settings. */
export interface Trial {
  readonly workspace: Workspace;
  readonly side: Side;
  /** The store gets at least so many requests. */
  readonly requests: number;
}

/** Seconds from a command until it has ended, and until the new container has answered. */
interface Replacement {
  readonly ended: number;
  readonly responded: number;
  readonly visits: readonly Visit[];
}

/** How long a service may take to answer after the command has ended. */
const TIMEOUT_SEC = 60;

/** Each step measures one command, and checks its effect. */
export const PLAYS: Readonly<Record<Step, (trial: Trial) => Promise<Outcome>>> = {
  first: async (trial) => {
    const outcome = await timed(trial.side, trial.side.deploy);
    await responses(trial);
    return outcome;
  },
  unchanged: async (trial) => {
    const before = await responses(trial);
    const outcome = await timed(trial.side, trial.side.deploy);
    if ((await responses(trial)) !== before)
      throw new Error("a deploy without changes has restarted a service");
    return outcome;
  },
  ps: ({ side }) => timed(side, "ps", "store"),
  logs: ({ side }) => timed(side, "logs web", "listening"),
  exec: ({ side }) => timed(side, "exec web true"),
  variable: (trial) => update(trial, trial.side.deploy, "web"),
  source: (trial) => update(trial, trial.side.build, "source"),
  restart: async (trial) => {
    const { ended, responded } = await replace(trial, "web", "restart web");
    return { seconds: Math.max(ended, responded) };
  },
  scale: async ({ side }) => {
    const outcome = await timed(side, "scale web=2");
    const { connections } = side.link;
    await side.run("scale web=1");
    side.link.connections = connections;
    return outcome;
  },
  "volume-update": (trial) => disrupt(trial, trial.side.deploy, "store"),
  "volume-restart": (trial) => disrupt(trial, "restart store"),
};

async function timed(side: Side, args: string, expected = ""): Promise<Outcome> {
  const began = now();
  const output = await side.run(args);
  if (!output.includes(expected)) throw new Error(`${args} must print "${expected}", got:\n${output}`);
  return { seconds: now() - began };
}

async function update(trial: Trial, args: string, edit: Edit): Promise<Outcome> {
  const { responded, ended } = await replace(trial, "web", args, edit);
  return { seconds: responded, ended };
}

async function disrupt(trial: Trial, args: string, edit?: Edit): Promise<Outcome> {
  const { visits } = await replace(trial, "store", args, edit);
  const disruption = disruptionOf(visits, (await fetchText(`${trial.side.urls.store}/served`)).split("\n"));
  return { seconds: disruption.wait, disruption };
}

/** Sends requests to a service while a command replaces its container. */
async function replace(trial: Trial, service: Service, args: string, edit?: Edit): Promise<Replacement> {
  const { application, urls } = trial.side;
  const old = await responseOf(trial, service);
  const isNew = ({ reply = old }: Visit): boolean => reply !== old && application.isCurrent(service, reply);
  if (edit) application.edit(edit);
  const traffic =
    service === "store" ? new Traffic(urls.store, "POST", 50) : new Traffic(urls.web, "GET", 10);
  const { visits } = traffic;
  try {
    const began = now();
    const { seconds: ended } = await timed(trial.side, args);
    const first = await waitFor(trial, `the new ${service}`, async () => visits.find(isNew));
    if (service === "store") await waitFor(trial, "enough requests", async () => visits[trial.requests]);
    await trial.workspace.bounded("the last requests", () => traffic.stop());
    return { ended, responded: first.ended - began, visits };
  } finally {
    void traffic.stop();
  }
}

async function responses(trial: Trial): Promise<string> {
  return (await responseOf(trial, "web")) + (await responseOf(trial, "store"));
}

function responseOf(trial: Trial, service: Service): Promise<string> {
  return waitFor(trial, `an answer of ${service}`, async () => {
    const reply = await fetchText(trial.side.urls[service]).catch(() => "");
    return trial.side.application.isCurrent(service, reply) ? reply : undefined;
  });
}

async function waitFor<T>(trial: Trial, what: string, look: () => Promise<T | undefined>): Promise<T> {
  for (const end = now() + TIMEOUT_SEC; now() < end; await sleep(100)) {
    const found = await trial.workspace.bounded(what, look);
    if (found !== undefined) return found;
  }
  throw new Error(
    `gave up waiting for ${what} after ${TIMEOUT_SEC} s; set VERBOSE=1 to see the commands' output`,
  );
}
