/** Amendments are additions to the definitions of a service. They are not part of the hash, so a changed one restarts no task. */
import { type Amendment, isObject } from "../../../../lib/contracts/amendment-format";
import { LABELS, parseJson, type TaskInfo } from "../../../runtime/model/definition";
import type { Host } from "../../../runtime/system/ports";
import { REPAIR } from "../../model/damage";
import { amendmentFile } from "../../protection/policies";
import { Failure } from "../command";

export function amendmentText(host: Host, name: string): string {
  return host.files.read(amendmentFile(host, name))?.trim() ?? "{}";
}

export function parseAmendment(name: string, text: string): Amendment {
  const amendment = parseJson<Amendment>(text);
  if (!isObject(amendment)) throw new Failure(`${name}: its amendment is damaged; ${REPAIR}`);
  return amendment;
}

/** Gives the same result when it is applied again. */
export function amended(definition: TaskInfo, { restarts }: Amendment): TaskInfo {
  const labels = (definition.labels?.labels ?? []).filter(({ key }) => key !== LABELS.restarts);
  if (typeof restarts === "string") labels.push({ key: LABELS.restarts, value: restarts });
  return { ...definition, labels: { ...definition.labels, labels } };
}
