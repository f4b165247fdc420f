/** The key `deploy.placement`. Tasks cannot choose their agents by a condition, so each constraint must hold for all of them. */
import type { IConstruct } from "constructs";
import { type AgentPool, kindsOf } from "../../task/placement/agent-pool";
import { mostReplicasOf } from "./resources";
import type { ComposeService, Properties } from "./service";

const KEY = ["deploy", "placement"];

/** The values that all agents have, with the other spellings of each. */
const OF_ALL_AGENTS = new Map([
  ["node.platform.os", ["linux"]],
  ["node.platform.arch", ["x86_64", "amd64"]],
]);

const FIX = "remove it, or choose the agents with the property agentGroup";

/** A constraint like `node.role == manager`, in lower case, because Docker ignores the case. */
interface Constraint {
  readonly attribute: string;
  readonly isEqual: boolean;
  readonly value: string;
}

/** The property `agentGroup` replaces them. */
function constraintsOf({ keys, options }: ComposeService): Constraint[] {
  const texts = options.agentGroup === undefined ? (keys.deploy?.placement?.constraints ?? []) : [];
  return texts.map((text) => {
    const [attribute = "", operator, value = ""] = text.toLowerCase().split(/([=!]=)/);
    return { attribute: attribute.trim(), isEqual: operator === "==", value: value.trim() };
  });
}

function isOfRole({ attribute, value }: Constraint): boolean {
  return attribute === "node.role" && ["manager", "worker"].includes(value);
}

/** Keeps the replicas of a service apart if its file asks for that, and refuses the constraints that no cluster meets. */
export function placementOf(service: ComposeService, isJob: boolean): Properties {
  for (const [index, one] of constraintsOf(service).entries()) {
    const isMet = one.value !== "" && OF_ALL_AGENTS.get(one.attribute)?.includes(one.value) === one.isEqual;
    if (!isMet && !isOfRole(one))
      service.refuse(
        [...KEY, "constraints", index],
        `agents are linux/amd64, and have no labels or names to choose by; ${FIX}`,
      );
  }
  const most = service.keys.deploy?.placement?.max_replicas_per_node || Infinity;
  if (isJob || service.options.spread !== undefined || mostReplicasOf(service) <= most) return {};
  if (most === 1) return { spread: true };
  service.refuse([...KEY, "max_replicas_per_node"], "only 1 can be enforced; write that, or remove it");
  return {};
}

/**
 * Fails the synth unless all agents have the role that a service asks for. A manager is a master. Only the synth knows all agents, because
 * groups may be added after the application.
 */
export function requireRoles(scope: IConstruct, service: ComposeService, agents: () => AgentPool): void {
  for (const { isEqual, value } of constraintsOf(service).filter(isOfRole)) {
    const needsMaster = isEqual === (value === "manager");
    const problem =
      `${service.name}: deploy.placement.constraints: node.role asks for ${needsMaster ? "masters" : "agents that are no masters"}, ` +
      `but the service could also run on others; ${FIX}, or give the service ignoreKeys: ["deploy.placement.constraints"]`;
    scope.node.addValidation({ validate: () => (allHaveRole(agents(), needsMaster) ? [] : [problem]) });
  }
}

function allHaveRole(agents: AgentPool, isMaster: boolean): boolean {
  // An imported cluster does not know how many of its agents are masters.
  if (agents.hasMasters) return isMaster && agents.count === 1;
  return kindsOf(agents).every((kind) => (kind === agents.masters) === isMaster);
}
