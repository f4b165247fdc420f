import { linkAsset } from "../commands/assets";
import { changing, type Command, type Context, Failure, requireName } from "../commands/command";
import { isJob, pausedFile, requireCurrent, requireUndamaged } from "../commands/services/service-files";
import { releaseRoutes } from "../commands/services/wanted";
import { COMPLETIONS_ASSET, sharedFile } from "../completions/shared-file";
import { readDefinition, readService, replicaCount, type Service } from "../model/declared";
import { secondsOf } from "../model/ids";
import { isSettled } from "../model/view";
import { readVolumeUse } from "../model/volume-use";
import { applyScale } from "./apply";
import { choiceOf, withChoice } from "./choices";
import { obstaclesOf, type Request } from "./obstacles";

const isRequest = (word: string): boolean => /^[^=]+=(\d{1,3}|1000)$/.test(word);

/** Prints in JSON what keeps services from having these numbers of replicas, and how many they have. It changes nothing. */
export const checkScale: Command = {
  usage: "NAME=REPLICAS...",
  accepts: (args) => args.length > 0 && args.every(isRequest),
  async run(context, args) {
    const view = await context.launcher.view(0);
    if (!isSettled(view, context.clock.now(), context.periods))
      throw new Failure("no master leads, or the new leader still lacks agents; try again in a minute");
    const requests = args.map((word): Request => {
      const [name, replicas] = word.split("=");
      const service = deployed(context, requireName(name));
      requireCurrent(context, service.wanted, view);
      const definition = readDefinition(context, service.wanted[0]?.id ?? "");
      const use = definition
        ? readVolumeUse(context, service.name, definition, Number(replicas))
        : new Map<string, string[]>();
      return { service, replicas: Number(replicas), use };
    });
    const services = requests.map(({ service }) => ({
      name: service.name,
      replicas: service.isPaused ? 0 : replicaCount(service),
      declared: service.scale?.declared ?? service.wanted.length,
      scalesByLoad: service.scale?.policy !== undefined,
    }));
    // The caller takes the latest of all masters, so no wrong clock can put changes in the wrong order.
    const changes = requests.flatMap(({ service: { scale, wanted } }) => [
      scale?.at ?? 0,
      secondsOf(wanted[0]?.declaredAt ?? 0),
    ]);
    const time = Math.max(Math.floor(context.clock.now()), ...changes.map((at) => at + 1));
    context.print(`${JSON.stringify({ time, services, obstacles: obstaclesOf(requests, view) })}\n`);
  },
};

/** Sets numbers of replicas on this master, with the time from `check-scale`. It also starts a service that was stopped. */
export const scaleServices: Command = {
  usage: "TIME NAME=REPLICAS...",
  accepts: ([time = "", ...words]) => /^\d+$/.test(time) && words.length > 0 && words.every(isRequest),
  async run(context, [time, ...words]) {
    await serveScales(context);
    for (const [given, replicas] of words.map((word) => word.split("="))) {
      const name = requireName(given);
      await changing(context, name, async () => {
        const service = deployed(context, name);
        requireUndamaged(service);
        // It may have come from another master already.
        const scale = withChoice(service, {
          ...choiceOf(service, Number(replicas), 0, "by hand"),
          at: Number(time),
        });
        if (scale === undefined && replicaCount(service) !== Number(replicas))
          throw new Failure(`${name} was deployed or scaled meanwhile; try again`);
        // First, because the new number changes them.
        if (Number(replicas) > 0) await releaseRoutes(context, name);
        if (scale !== undefined) await applyScale(context, service, scale);
        if (Number(replicas) > 0) context.files.remove(pausedFile(context, name));
        await context.launcher.reload(
          name,
          service.wanted.slice(replicaCount(service)).map(({ id }) => id),
        );
      });
    }
  },
};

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
