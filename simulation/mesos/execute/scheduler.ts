import type { ClusterEvent, Message } from "../cluster-event";
import { isTerminal } from "../cluster-state";
import { MESSAGES } from "../messages";
import { contains, resourcesOf } from "../resources";
import { formatUpdate } from "../status-update";
import type { TaskInfo } from "../task-info";

/** Progress of a mesos-execute. */
export interface SchedulerState {
  readonly task: TaskInfo;
  /** Its framework's id, once it has one. */
  readonly framework?: string;
  readonly launched: boolean;
}

/** Reaction of a mesos-execute to a message. */
export interface Reaction {
  readonly state: SchedulerState;
  /** Lines that it prints. */
  readonly lines: readonly string[];
  /** Requests that it sends to the master. */
  readonly calls: readonly ClusterEvent[];
  /** Exit code and reason if it ends; it keeps running if this is undefined. */
  readonly end?: { readonly code: number; readonly error?: string };
}

/**
 * Decides how mesos-execute reacts to a message.
 *
 * @param container id for the task's container, if it is launched now
 * @see https://github.com/apache/mesos/blob/master/src/cli/execute.cpp
 */
export function react(state: SchedulerState, message: Message, container: string): Reaction {
  const nothing: Reaction = { state, lines: [], calls: [] };
  switch (message.kind) {
    case "subscribed": {
      const { framework } = message;
      return { ...nothing, state: { ...state, framework }, lines: [MESSAGES.subscribed(framework)] };
    }
    case "offers":
      return message.offers.reduce((soFar, offer) => consider(soFar, offer, container), nothing);
    case "update": {
      const { task, update, uuid } = message;
      const { framework = "" } = state;
      const lines = formatUpdate(update, task);
      const calls = uuid === undefined ? [] : [{ kind: "acknowledge", framework, task, uuid } as const];
      if (!isTerminal(update.state)) return { ...nothing, lines, calls };
      // it exits with 0 however its task has ended, and before its acknowledgement of the last update is sent
      return { ...nothing, lines, end: { code: 0 } };
    }
    case "error":
      return { ...nothing, end: { code: 1, error: MESSAGES.errorEvent(message.text) } };
    case "closed":
      return nothing;
  }
}

type Offered = Extract<Message, { kind: "offers" }>["offers"][number];

function consider(soFar: Reaction, offer: Offered, container: string): Reaction {
  const { task, framework = "", launched } = soFar.state;
  if (!launched && contains(offer.resources, resourcesOf(task))) {
    return {
      ...soFar,
      state: { ...soFar.state, launched: true },
      lines: [...soFar.lines, MESSAGES.submitted(task.name, offer.agent)],
      calls: [...soFar.calls, { kind: "accept", framework, offer: offer.id, task, container }],
    };
  }
  // it never asks for another offer, even if this one was too small
  return { ...soFar, calls: [...soFar.calls, { kind: "decline", framework, offer: offer.id }] };
}
