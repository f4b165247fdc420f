import { randomBytes } from "node:crypto";
import type { OneOffRequest } from "../../../protocol/one-off-format";
import type { TaskInfo } from "../../../runtime/model/definition";
import { oneOffId } from "../../../runtime/model/one-off";
import { NO_LEADER } from "../../../runtime/model/view";
import { isOfVolume, readVolumeUse } from "../../model/volume-use";
import { pinned } from "../../pins/pins";
import { forMesos } from "../../services/container-start";
import { withStoredSecrets } from "../../services/preparation";
import { fillDefinition, forAgent, withMounts } from "../../services/volume-mounts";
import { volumesBlocker } from "../../services/volumes";
import { type Context, Failure, requireName } from "../command";
import { requireAmendment, requireCurrent } from "../services/service-files";
import { oneOffDefinition, withoutImageVolumes } from "./definition";
import { oneOffPlacement, requireCapacity } from "./placement";
import { sourceOf } from "./source";

/** Begins the last part of the id of the one-off task that fills them. */
const FILL = "fill";

/**
 * The definition for `run SERVICE`, with its secrets and files. The caller must hold the lock on offers until it has submitted it, so
 * that no task takes the volumes meanwhile.
 *
 * @param waitsForVolumes whether to return `busy` if the service is stopped, but a task that may end soon still has its volumes. Otherwise they
 * become read-only
 */
export async function oneOffTask(
  context: Context,
  request: OneOffRequest,
  waitsForVolumes: boolean,
): Promise<{ json: string } | "busy" | "unfilled"> {
  const name = requireName(request.service);
  const { task, installed, wanted, isOff, mayBeUnfilled } = sourceOf(context, name);
  const view = await context.launcher.view(0);
  if (view.leader === undefined) throw new Failure(`${NO_LEADER}; see: npx cdktf-mesos status`);
  requireCurrent(context, wanted, view);

  const own = withoutImageVolumes(pinned(context, name, installed, view));
  const use = readVolumeUse(context, name, own);
  const exclusive = [...use].flatMap(([volume, sharers]) => (sharers.includes(name) ? [] : volume));
  const mayBeAlone = exclusive.length > 0 && isOff;
  const blocker = mayBeAlone ? await volumesBlocker(context, view, task, use) : undefined;
  const isAlone = mayBeAlone && blocker === undefined;
  const readOnly = isAlone || request.writeVolumes === true ? [] : exclusive;
  // An agent lists the task that has filled them until it has deleted its image, which is slow under load.
  const mayWait = waitsForVolumes || blocker?.usedBy?.includes(`.alone.${FILL}`);
  if (blocker !== undefined && readOnly.length > 0 && mayWait) return "busy";
  if (request.fill === "check" && mayBeUnfilled && use.size > 0 && blocker === undefined) return "unfilled";

  const { agents, place } = oneOffPlacement(own, view.agents, isAlone);
  const fills = request.fill === "now";
  const id = oneOffId({ service: name, isAlone }, `${fills ? FILL : ""}${randomBytes(6).toString("hex")}`);
  const { entrypointWords = 0 } = requireAmendment(context, name);
  const placed = forAgent(own, use);
  const definition = oneOffDefinition(placed, request, { id, entrypointWords, readOnly, place });
  requireCapacity(definition, agents);
  if (fills) {
    const { task_id, resources, limits, labels } = definition;
    const fill = fillDefinition(task, placed);
    return { json: JSON.stringify({ ...fill, task_id, resources, limits, labels }) };
  }
  const fetched = await withStoredSecrets(context, id.replaceAll(".", "-"), withMounts(definition));
  if ("problem" in fetched) throw new Failure(fetched.problem);
  if (readOnly.length > 0) context.log(readOnlyNote(name, own, readOnly, blocker?.why));
  return forMesos(context, name, fetched.definition);
}

function readOnlyNote(
  name: string,
  { container }: TaskInfo,
  volumes: readonly string[],
  blocker?: string,
): string {
  const paths = (container.volumes ?? [])
    .filter((mount) => mount.mode === "RW" && volumes.some((one) => isOfVolume(mount.host_path, one)))
    .map((mount) => mount.container_path);
  const [why, fix] =
    blocker === undefined ? [`${name} may be writing there`, "stop it first"] : [blocker, "try again later"];
  return `${paths.join(", ")} ${paths.length > 1 ? "are" : "is"} read-only, because ${why}; to write, ${fix}, or add --write-volumes`;
}
