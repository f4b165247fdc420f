/** The container of `deploy --data-from`, which has an unpacked copy in place of the data of its volumes. */
import { randomBytes } from "node:crypto";
import type { CopyRequest } from "../../../protocol/one-off-format";
import { scalar } from "../../../protocol/task-info";
import type { Mount, TaskInfo } from "../../../runtime/model/definition";
import { oneOffId } from "../../../runtime/model/one-off";
import { NO_LEADER } from "../../../runtime/model/view";
import { isOfVolume } from "../../model/volume-use";
import { pinned, withCachedImage } from "../../pins/pins";
import { forMesos } from "../../services/container-start";
import { withStoredSecrets } from "../../services/preparation";
import { forAgent, withMounts } from "../../services/volume-mounts";
import { type Context, Failure, requireName } from "../command";
import { oneOffDefinition, withoutImageVolumes } from "./definition";
import { oneOffPlacement, requireCapacity } from "./placement";
import { sourceOf } from "./source";

/** The definition, with the secrets and files of the service. Its agent holds it until the command starts it. */
export async function taskOnCopy(context: Context, request: CopyRequest): Promise<{ json: string }> {
  const name = requireName(request.service);
  const view = await context.launcher.view(0);
  if (view.leader === undefined) throw new Failure(`${NO_LEADER}; see: npx cdktf-mesos status`);
  const own = onAgentOfCopy(pinned(context, name, sourceOf(context, name).installed, view), request);
  const { agents, place } = oneOffPlacement(own, view.agents, false);
  const id = oneOffId({ service: name, isAlone: false }, randomBytes(6).toString("hex"));
  const plan = { id, entrypointWords: 0, readOnly: [], place };
  const definition = withCopy(
    oneOffDefinition(forAgent(own, new Map()), { ...request, isHeld: true }, plan),
    request,
  );
  requireCapacity(definition, agents);
  const fetched = await withStoredSecrets(context, id.replaceAll(".", "-"), withMounts(definition));
  if ("problem" in fetched) throw new Failure(fetched.problem);
  return forMesos(context, name, fetched.definition);
}

/** A service without volumes runs beside the databases too, whatever its group. */
function onAgentOfCopy(installed: TaskInfo, { image, volumes, isClient }: CopyRequest): TaskInfo {
  const own = isClient ? withoutImageVolumes(installed) : installed;
  const others = own.resources.filter(({ name }) => !name.startsWith("group-") && !volumes.includes(name));
  const placed = { ...own, resources: [...others, ...volumes.map((name) => scalar(name, 1))] };
  return image === undefined ? placed : withCachedImage(placed, image, image.includes("@"));
}

/** No mount can write to the present data of any volume. */
function withCopy(definition: TaskInfo, { volumes, localNames }: CopyRequest): TaskInfo {
  const { container, container_spec: spec } = definition;
  const redirect = (mount: Mount): Mount =>
    volumes.some((resource) => isOfVolume(mount.host_path, resource))
      ? { ...mount, host_path: mount.host_path?.replace(/\/data$/, "/incoming") }
      : { ...mount, mode: "RO" };
  const hosts = Object.fromEntries(localNames.map((name) => [name, "127.0.0.1"]));
  return {
    ...definition,
    container: { ...container, volumes: container.volumes?.map(redirect) },
    container_spec: spec && { ...spec, extraHosts: { ...spec.extraHosts, ...hosts } },
  };
}
