import type { ClusterEvent } from "../cluster-event";
import { type ClusterState, isDeactivated, knownAgents } from "../cluster-state";
import { parseJson } from "../json-value";
import { MESSAGES } from "../messages";
import { ApiResponse, ApiRequest, jsonResponse, postOnly, textResponse } from "./response";
import { OPERATOR_RESPONSES } from "./operator-json";
import { teardown } from "./teardown";

/** The part of a call that names an agent. */
interface AgentCall {
  readonly agent_id?: { readonly value?: string };
}

/** The parts of an API version 1 call that are used here. */
interface Call {
  readonly type?: string;
  readonly teardown?: { readonly framework_id?: { readonly value?: string } };
  readonly drain_agent?: AgentCall & { readonly mark_gone?: boolean };
  readonly deactivate_agent?: AgentCall;
  readonly reactivate_agent?: AgentCall;
  readonly mark_agent_gone?: AgentCall;
}

/** `/api/v1` of the leading master, for calls in JSON. */
export function operatorCall(request: ApiRequest, state: ClusterState): ApiResponse {
  return jsonCall(request, (call) => respond(call as Call, state));
}

/** Answers a call of API version 1 with `respondTo`, or with an error if the request is not a POST of JSON. */
export function jsonCall(
  { method, contentType, body }: ApiRequest,
  respondTo: (call: unknown) => ApiResponse,
): ApiResponse {
  if (method !== "POST") return postOnly(method);
  if (contentType === undefined) return textResponse(400, MESSAGES.noContentType);
  if (contentType !== "application/json") return textResponse(415, MESSAGES.badContentType);
  try {
    return respondTo(parseJson(body));
  } catch (error) {
    return textResponse(400, MESSAGES.badCall((error as Error).message));
  }
}

function respond(call: Call, state: ClusterState): ApiResponse {
  if (call.type === undefined) return textResponse(400, MESSAGES.incompleteCall("type"));
  if (call.type === "TEARDOWN") {
    if (call.teardown === undefined) return textResponse(400, MESSAGES.incompleteCall("teardown"));
    return teardown(state, call.teardown.framework_id?.value ?? "");
  }
  if (call.type === "MARK_AGENT_GONE") {
    if (call.mark_agent_gone === undefined)
      return textResponse(400, MESSAGES.incompleteCall("mark_agent_gone"));
    const agent = agentOf(call.mark_agent_gone);
    return ofAgent(state, { kind: "agentGone", agent }, textResponse(404, MESSAGES.unknownAgent(agent)));
  }
  if (call.type === "DRAIN_AGENT") {
    if (call.drain_agent === undefined) return textResponse(400, MESSAGES.incompleteCall("drain_agent"));
    const { mark_gone: markGone = false } = call.drain_agent;
    return ofAgent(state, { kind: "agentDrain", agent: agentOf(call.drain_agent), markGone });
  }
  if (call.type === "DEACTIVATE_AGENT") {
    if (call.deactivate_agent === undefined)
      return textResponse(400, MESSAGES.incompleteCall("deactivate_agent"));
    return ofAgent(state, { kind: "agentDeactivate", agent: agentOf(call.deactivate_agent) });
  }
  if (call.type === "REACTIVATE_AGENT") {
    if (call.reactivate_agent === undefined)
      return textResponse(400, MESSAGES.incompleteCall("reactivate_agent"));
    return reactivate(state, agentOf(call.reactivate_agent));
  }
  const show = OPERATOR_RESPONSES[call.type];
  // Mesos reads an unknown type as the enum's value UNKNOWN, which is not implemented
  return show === undefined ? { status: 501 } : jsonResponse(show(state));
}

function agentOf({ agent_id: id }: AgentCall): string {
  return id?.value ?? "";
}

function ofAgent(
  state: ClusterState,
  event: Extract<ClusterEvent, { agent: string }>,
  ifUnknown: ApiResponse = textResponse(400, MESSAGES.unregisteredAgent),
): ApiResponse {
  const isKnown = knownAgents(state).some(({ id }) => id === event.agent);
  return isKnown ? { status: 200, event } : { ...ifUnknown, refused: event };
}

/** @see https://github.com/apache/mesos/blob/master/src/master/http.cpp `Master::Http::_reactivateAgent` */
function reactivate(state: ClusterState, id: string): ApiResponse {
  const event: ClusterEvent = { kind: "agentReactivate", agent: id };
  const refuse = (why: string): ApiResponse => ({ ...textResponse(400, why), refused: event });
  const agent = knownAgents(state).find((other) => other.id === id);
  if (agent === undefined || !isDeactivated(agent)) return refuse(MESSAGES.notDeactivated);
  if (agent.draining !== undefined && !agent.draining.isDrained) return refuse(MESSAGES.stillDraining);
  // an agent that has not registered with this leader yet is reactivated too, although the answer is an error
  if (!state.agents.includes(agent)) return { ...textResponse(409, MESSAGES.agentRemovedMeanwhile), event };
  return { status: 200, event };
}
