/** Amendments are additions to the definitions of a service. They are not part of the hash, so a changed one restarts no task. */
import { REPAIR } from "../../model/damage";
import { LABELS, parseJson, type TaskInfo, type Sharers } from "../../model/definition";
import { amendmentFile, type Policy } from "../../protection/policies";
import type { Host } from "../../system/ports";
import { Failure } from "../command";

export interface Amendment {
  /** Replaces fields of the definition, at any depth. */
  readonly info?: object;
  /** The task's user if its definition names none. */
  readonly user?: string;
  /** How many words of its command are an entrypoint, which `run` keeps. */
  readonly entrypointWords?: number;
  /** The services that restart each time this one has started, with spaces between. */
  readonly restarts?: string;
  /** Only present if its replicas may complete, which the masters must then tell each other. */
  readonly mayComplete?: true;
  /** Only present if its replicas may be moved out of the way of a service with volumes. */
  readonly mayMove?: true;
  /** Read at each start, also of a job. */
  readonly sharers?: Sharers;
  /** The connections that it may open. This applies to running tasks, too. */
  readonly policy?: Policy;
}

export function amendmentText(host: Host, name: string): string {
  return host.files.read(amendmentFile(host, name))?.trim() ?? "{}";
}

export function parseAmendment(name: string, text: string): Amendment {
  const amendment = parseJson<Amendment>(text);
  if (!isObject(amendment)) throw new Failure(`${name}: its amendment is damaged; ${REPAIR}`);
  return amendment;
}

/** Gives the same result when it is applied again. */
export function amended(definition: TaskInfo, { info, restarts }: Amendment): TaskInfo {
  const whole = merged(definition, info ?? {}) as TaskInfo;
  const labels = (whole.labels?.labels ?? []).filter(({ key }) => key !== LABELS.restarts);
  if (typeof restarts === "string") labels.push({ key: LABELS.restarts, value: restarts });
  return { ...whole, labels: { ...whole.labels, labels } };
}

function merged(base: unknown, more: unknown): unknown {
  if (!isObject(base) || !isObject(more)) return more;
  const changed = Object.entries(more).map(([key, value]) => [key, merged(base[key], value)] as const);
  return { ...base, ...Object.fromEntries(changed) };
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
