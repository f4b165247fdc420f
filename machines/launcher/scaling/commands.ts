import { MOST_REPLICAS } from "../../../lib/contracts/definition-format";
import type { Signature } from "../../../lib/contracts/release-format";
import type { ReplicaNumbers } from "../../protocol/requests/by-hand";
import type { LoadPolicy } from "../../../lib/contracts/task-spec";
import { secondsOf } from "../../runtime/model/ids";
import { isSettled } from "../../runtime/model/view";
import { type Handler, Refusal } from "../api/handler";
import { linkAsset } from "../commands/assets";
import { withTaskLock, type Context, Failure, requireName } from "../commands/command";
import { markGrowth } from "../commands/services/proven-mark";
import { isJob, stoppedFile, requireCurrent, requireUndamaged } from "../commands/services/service-files";
import { offerDeferredRoutes } from "../commands/services/wanted";
import { COMPLETIONS_ASSET, sharedFile } from "../completions/shared-file";
import { readDefinition, readService, replicaCount, type Service } from "../model/declared";
import { writeScale } from "../model/scale";
import { readVolumeUse } from "../model/volume-use";
import { recordChange } from "../releases/record";
import { applyScale } from "./apply";
import { choiceOf, deployedScale, withChoice } from "./choices";
import { scaleBlockers, type Request } from "./blockers";

function checked(numbers: ReplicaNumbers): [name: string, replicas: number][] {
  return Object.entries(numbers).map(([name, replicas]) => {
    if (Number.isInteger(replicas) && replicas >= 0 && replicas <= MOST_REPLICAS)
      return [requireName(name), replicas];
    throw new Refusal(
      "bad-request",
      `${name} must have 0 to ${MOST_REPLICAS} replicas, got ${JSON.stringify(replicas)}`,
    );
  });
}

export const checkScale: Handler<"check-scale"> = {
  async run(context, { numbers }) {
    const view = await context.launcher.view(0);
    if (!isSettled(view, context.clock.now(), context.periods))
      throw new Failure("no master leads, or the new leader still lacks agents; try again in a minute");
    const requests = checked(numbers).map(([name, replicas]): Request => {
      const service = deployed(context, name);
      requireCurrent(context, service.wanted, view);
      const definition = readDefinition(context, service.wanted[0]?.id ?? "");
      const use = definition
        ? readVolumeUse(context, service.name, definition, replicas)
        : new Map<string, string[]>();
      return { service, replicas, use };
    });
    const services = requests.map(({ service }) => ({
      name: service.name,
      replicas: service.isStopped ? 0 : replicaCount(service),
      declared: service.scale?.declared ?? service.wanted.length,
      scalesByLoad: service.scale?.policy !== undefined,
    }));
    // The caller takes the latest of all masters, so no wrong clock can put changes in the wrong order.
    const changes = requests.flatMap(({ service: { scale, wanted } }) => [
      scale?.at ?? 0,
      secondsOf(wanted[0]?.declaredAt ?? 0),
    ]);
    const time = Math.max(Math.floor(context.clock.now()), ...changes.map((at) => at + 1));
    return { time, services, obstacles: scaleBlockers(requests, view) };
  },
};

export const scaleServices: Handler<"scale"> = {
  async run(context, { numbers, time, by }) {
    const changes = checked(numbers);
    if (!Number.isInteger(time)) throw new Refusal("bad-request", "a scale needs the time from check-scale");
    await serveScales(context);
    for (const [index, [name, replicas]] of changes.entries()) {
      await withTaskLock(context, name, async () => {
        const service = deployed(context, name);
        requireUndamaged(service);
        // It may have come from another master already.
        const scale = withChoice(service, {
          ...choiceOf(service, replicas, 0, "by hand"),
          at: time,
        });
        if (scale === undefined && replicaCount(service) !== replicas)
          throw new Failure(`${name} was deployed or scaled meanwhile; try again`);
        // First, because the new number changes them.
        if (replicas > 0) await offerDeferredRoutes(context, name);
        if (scale !== undefined) await applyScale(context, service, scale);
        if (replicas > 0) context.files.remove(stoppedFile(context, name));
        await context.launcher.reload(
          name,
          service.wanted.slice(replicaCount(service)).map(({ id }) => id),
        );
        if (replicas > replicaCount(service))
          markGrowth(context, service, await context.launcher.view(context.periods.VIEW_SEC, name));
      }).catch(async (error: unknown) => {
        await recordScales(context, by, changes.slice(0, index));
        throw error;
      });
    }
    await recordScales(context, by, changes);
  },
};

async function recordScales(
  context: Context,
  by: Signature | undefined,
  changes: ReturnType<typeof checked>,
): Promise<void> {
  if (by === undefined || changes.length === 0) return;
  const detail = changes.map(([name, replicas]) => `${name}=${replicas}`).join(" ");
  await recordChange(context, { by, action: "scale", names: changes.map(([name]) => name), detail });
}

/** Publishes the numbers of replicas through Mesos. With one master, only monitoring reads them. */
export async function serveScales(context: Context): Promise<void> {
  if (!(await linkAsset(context, COMPLETIONS_ASSET, sharedFile(context.paths))))
    context.log(
      "warning: the Mesos master on this host cannot tell other masters and monitoring how services are scaled",
    );
}

function deployed(context: Context, name: string): Service {
  const service = readService(context, name);
  if (isJob(context, name)) throw new Failure(`${name} is a job, which has no replicas`);
  if (service.wanted.length === 0)
    throw new Failure(`${name}: this master has no definition of it; deploy it`);
  return service;
}

export async function installPolicy(
  context: Context,
  service: Service,
  policy: LoadPolicy,
  most: number,
): Promise<void> {
  await serveScales(context);
  const { tasks } = await context.launcher.view(context.periods.VIEW_SEC, service.name);
  writeScale(context, service.name, deployedScale(service, policy, most, tasks));
}
