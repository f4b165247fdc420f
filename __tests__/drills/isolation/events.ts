import type { Listed } from "../part";
import { checkBefore, checkRefusals, reuseAddress, update } from "./changes";
import { loseAgent, loseLeader, restartAgent, silenceMasters } from "./failures";
import type { IsolationStack } from "./isolation-stack";

/** A drill on the stack of `main.ts`. Meanwhile, no undeclared connection may succeed. Afterwards, all declared ones must. */
export interface IsolationEvent extends Listed {
  /** @throws Error with what it has seen, if that is wrong */
  readonly play: (stack: IsolationStack) => Promise<void>;
}

/** The events, in the order they are played. Each also works alone, and the first needs tasks that have tried little. */
export const EVENTS: readonly IsolationEvent[] = [
  {
    name: "isolation-refusals",
    title: "`status` and `events` name a refused connection, with the line to add",
    play: checkRefusals,
  },
  {
    name: "isolation-declared",
    title: "tasks reach exactly their declared targets, from their first packet on",
    play: checkBefore,
  },
  {
    name: "isolation-address",
    title: "an unprotected task gets the address of a linked one, and not its links",
    play: reuseAddress,
  },
  {
    name: "isolation-update",
    title: "an update adds a link and removes one, and open connections survive",
    play: update,
  },
  {
    name: "isolation-agent-restarts",
    title: "Mesos restarts on all agents, and their tasks go on",
    play: restartAgent,
  },
  {
    name: "isolation-agent-lost",
    title: "an agent loses power, others take over its tasks, and it boots again",
    play: loseAgent,
  },
  {
    name: "isolation-leader-lost",
    title: "the leading master loses power, and the next one protects a new task",
    play: loseLeader,
  },
  { name: "isolation-no-master", title: "no master answers", play: silenceMasters },
];
