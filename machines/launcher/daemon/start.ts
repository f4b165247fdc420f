import { onlyService } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { AddressPublisher } from "../addresses/publisher";
import type { LauncherClient } from "../commands/command";
import { ownContext } from "../commands/run-command";
import { Completions } from "../completions/keeper";
import { AbandonedDrains } from "../drains/abandoned";
import { damagePart } from "../events/damage";
import { EventRecorder } from "../events/recorder";
import { Feed } from "../feed/feed";
import { laggardsPart } from "../feed/laggards";
import { JobRunner } from "../jobs/job-runner";
import { namesPart } from "../names/publisher";
import { pinsPart } from "../pins/pinner";
import { ProtectionPublisher } from "../protection/publisher";
import { servingPart } from "../releases/serving";
import { SharedRemovals } from "../removals/keeper";
import { RoutesPublisher } from "../routes/publisher";
import { RoutesWatch } from "../routes/watch";
import { Autoscaler } from "../scaling/autoscaler";
import { Scales } from "../scaling/keeper";
import { ServiceRunner } from "../services/service-runner";
import { VolumeRoom } from "../services/volume-room";
import { TrafficRules } from "../traffic/keeper";
import { UpdateWatch } from "../updates/watch";
import { LauncherProcess } from "./process";

/** If the leader takes longer to answer, it is asked again before a command gets the view. */
const SLOW_ANSWER_SEC = 2;

/** Starts the reconcile loop with all its controllers, and returns what it offers to commands. */
export function startLauncher(host: Host): LauncherClient {
  const launcher = new LauncherProcess(host);
  const client = clientOf(launcher, (tasks) => services.forgetFailures(tasks));
  const context = ownContext(host, client);
  const feed = new Feed(launcher);
  const { network, routes } = feed.topics;
  const scales = new Scales(launcher);
  const removals = new SharedRemovals(launcher, context);
  const jobs = new JobRunner(launcher);
  const moreLines = (): string => scales.sharedText() + removals.sharedText() + jobs.shared.text();
  const completions = new Completions(launcher, moreLines);
  const room = new VolumeRoom(launcher, context);
  const services = new ServiceRunner(launcher, feed.departures, completions, scales, removals, room);
  launcher.start([
    // Before the services, which would take the leader's rollback for a missed update.
    new UpdateWatch(launcher, context),
    pinsPart(launcher),
    servingPart(launcher),
    new AddressPublisher(launcher, network),
    removals,
    scales,
    new Autoscaler(launcher, routes, scales),
    completions,
    services,
    jobs,
    new AbandonedDrains(launcher, context),
    new RoutesWatch(launcher, context),
    new RoutesPublisher(launcher, routes),
    new TrafficRules(launcher, routes),
    namesPart(launcher, network),
    new ProtectionPublisher(launcher, network),
    feed,
    laggardsPart(launcher, feed),
    damagePart(launcher),
    new EventRecorder(launcher),
  ]);
  return client;
}

function clientOf(
  launcher: LauncherProcess,
  forgetFailures: (tasks: readonly string[]) => void,
): LauncherClient {
  return {
    async view(maxAgeSec, service) {
      const { watcher } = launcher;
      if (maxAgeSec === 0 || watcher.age > maxAgeSec) await watcher.refresh();
      // This process may have been paused while it asked, and the command may end a task by this view.
      if (watcher.view.leader !== undefined && watcher.age > maxAgeSec + SLOW_ANSWER_SEC)
        await watcher.refresh();
      return onlyService(watcher.view, service);
    },
    async reload(name, forget = []) {
      launcher.reload(name);
      forgetFailures(forget);
    },
    async announceEnd(frameworks, why) {
      for (const task of launcher.view.tasks)
        if (frameworks.includes(task.framework)) launcher.announceEnd(task, why);
    },
  };
}
