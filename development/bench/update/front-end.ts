import { readFileSync, writeFileSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { Rehearsal } from "../../../simulation/rehearsal";
import type { Placement } from "../../../simulation/rehearsal/mesos/clusters";

/** When a version first answered, in milliseconds since 1970; undefined if it did not. */
export interface FirstResponses {
  /** At the address of its task. */
  readonly task?: number;
  /** Through a router. */
  readonly shop?: number;
}

const [FRONT_END_PORT, ROUTER_PORT] = [8079, 80];
const [PAUSE_MS, REQUEST_MS] = [100, 2000];

/** The front end's command in the table of services, up to the end of an earlier edit. */
const COMMAND = /(?<=shellCommand: `).*(?=cd \/usr\/src\/app && exec npm start)/;

/** Edits a copy of the project, so that the simulated front end shows a version as the heading of its pages. */
export function declareVersion(project: string, version: number): void {
  const file = join(project, "lib/sock-shop/services.ts");
  const code = readFileSync(file, "utf8");
  if (!COMMAND.test(code)) {
    throw new Error(`${file} must hold ${COMMAND}; update development/bench/update/front-end.ts`);
  }
  const edit = `sed -i 's|<h1>.*</h1>|${heading(version)}|' /usr/local/lib/front-end.js && `;
  writeFileSync(file, code.replace(COMMAND, edit));
}

/** The tasks of the front end. */
export function frontEnds(account: Rehearsal): Placement[] {
  return account.placements().filter(({ task }) => task.startsWith("front-end-"));
}

/**
 * Requests the home page in both ways, until a version has answered or the signal aborts. Call it before the deploy.
 * Requests begin when a new task has an address, because earlier ones would only slow the deploy.
 */
export async function firstResponses(
  account: Rehearsal,
  version: number,
  signal: AbortSignal,
): Promise<FirstResponses> {
  const old = frontEnds(account).map(({ task }) => task);
  const firstResponse = async (
    connect: (fresh: Placement) => Socket | undefined,
  ): Promise<number | undefined> => {
    while (!signal.aborted) {
      const fresh = frontEnds(account).find(
        ({ task, address }) => !old.includes(task) && address !== undefined,
      );
      const socket = fresh && connect(fresh);
      if (socket !== undefined && (await homePage(socket)).includes(heading(version))) return Date.now();
      await sleep(PAUSE_MS);
    }
    return undefined;
  };
  const [task, shop] = await Promise.all([
    firstResponse(({ machine, address }) => account.dial(machine, FRONT_END_PORT, address)),
    // every agent has a router
    firstResponse(({ machine }) => account.dial(machine, ROUTER_PORT)),
  ]);
  return { task, shop };
}

/** The home page, or an empty text if the request fails. */
async function homePage(socket: Socket): Promise<string> {
  try {
    const options = { createConnection: () => socket, signal: AbortSignal.timeout(REQUEST_MS) };
    const response = await new Promise<IncomingMessage>((done, fail) => get(options, done).on("error", fail));
    return response.statusCode === 200 ? await text(response) : "";
  } catch {
    return "";
  } finally {
    socket.destroy();
  }
}

function heading(version: number): string {
  return `<h1>Version ${version}</h1>`;
}
