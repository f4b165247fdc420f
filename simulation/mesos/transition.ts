import { allocate } from "./allocator";
import type { ClusterEffect, Happening } from "./cluster-event";
import type { ClusterRules, ClusterState, Offer } from "./cluster-state";
import { agentBack, agentMissing, elect } from "./fail-over";
import { accept, decline, disconnect, kill, subscribe, teardown } from "./framework";
import {
  agentDeactivate,
  agentDown,
  agentDrain,
  agentGone,
  agentLeft,
  agentLost,
  agentNoticed,
  agentReactivate,
  agentUp,
  finishDraining,
  masterDown,
  masterUp,
  silence,
} from "./membership";
import { type Transition, tell } from "./state-changes";
import { acknowledge, receive, repeated, status } from "./update-stream";

/** Events after which the allocator runs at once. After all others it waits for its next round. */
const PROMPT: readonly Happening["kind"][] = [
  "subscribe",
  "agentUp",
  "agentBack",
  "masterUp",
  "election",
  "allocate",
];

/**
 * Events after which Mesos checks whether a draining agent is empty. It also checks the agent of a task whose update is
 * acknowledged. It does not when a framework is removed, so an end that nobody acknowledges leaves the agent draining.
 *
 * @see https://github.com/apache/mesos/blob/master/src/master/master.cpp `checkAndTransitionDrainingAgent`
 */
const LOOKS_FOR_DRAINED: readonly Happening["kind"][] = ["agentDrain", "agentUp", "agentBack"];

/** Computes a cluster's next state after an event, and the actions that follow. Has no side effects. */
export function transition(state: ClusterState, event: Happening, rules: ClusterRules): Transition {
  const result = drained(state, event, carryOut(state, event, rules));
  if (!PROMPT.includes(event.kind)) return result;
  const { state: after, offers } = allocate(result.state, event.at);
  return { state: after, effects: [...result.effects, ...sendOffers(after, offers)] };
}

function drained({ frameworks }: ClusterState, event: Happening, result: Transition): Transition {
  if (LOOKS_FOR_DRAINED.includes(event.kind)) return finishDraining(result, event.at);
  if (event.kind !== "acknowledge") return result;
  const tasks = frameworks.find(({ id }) => id === event.framework)?.tasks;
  const task = tasks?.find(({ info }) => info.task_id.value === event.task);
  return task === undefined ? result : finishDraining(result, event.at, task.agent);
}

function carryOut(state: ClusterState, event: Happening, rules: ClusterRules): Transition {
  switch (event.kind) {
    case "masterUp":
      return masterUp(state, event, rules);
    case "masterDown":
      return masterDown(state, event, rules);
    case "election":
      return elect(state, event, rules);
    case "silence":
      return silence(state, event);
    case "agentUp":
      return agentUp(state, event);
    case "agentDown":
      return agentDown(state, event, rules);
    case "agentNoticed":
      return agentNoticed(state, event);
    case "agentLost":
      return agentLost(state, event);
    case "agentBack":
      return agentBack(state, event);
    case "agentMissing":
      return agentMissing(state, event);
    case "agentGone":
      return agentGone(state, event);
    case "agentLeft":
      return agentLeft(state, event);
    case "agentDrain":
      return agentDrain(state, event);
    case "agentDeactivate":
      return agentDeactivate(state, event);
    case "agentReactivate":
      return agentReactivate(state, event);
    case "subscribe":
      return subscribe(state, event);
    case "accept":
      return accept(state, event, rules);
    case "decline":
      return decline(state, event, rules);
    case "kill":
      return kill(state, event);
    case "status":
      return status(state, event);
    case "update":
      return receive(state, event.task, event.update);
    case "acknowledge":
      return acknowledge(state, event);
    case "repeat":
      return repeated(state, event);
    case "disconnect":
      return disconnect(state, event);
    case "teardown":
      return teardown(state, event);
    case "allocate":
      return { state, effects: [] };
  }
}

/** Sends all of a round's offers for one framework in one message. */
function sendOffers({ frameworks }: ClusterState, offers: readonly Offer[]): ClusterEffect[] {
  return frameworks.flatMap(({ id, process }) => {
    const own = offers.filter(({ framework }) => framework === id);
    return process === undefined || own.length === 0 ? [] : [tell(process, { kind: "offers", offers: own })];
  });
}
