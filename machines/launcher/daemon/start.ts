import { onlyService } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { AddressPublisher } from "../addresses/publisher";
import { CanaryController } from "../canary/controller";
import type { LauncherClient } from "../commands/command";
import { ownContext } from "../commands/run-command";
import { CompletionController } from "../completions/controller";
import { AbandonedDrainController } from "../drains/abandoned";
import { damageController } from "../events/damage";
import { EventRecorder } from "../events/recorder";
import { Feed } from "../feed/feed";
import { laggardController } from "../feed/laggards";
import { JobController } from "../jobs/controller";
import { namesController } from "../names/publisher";
import { pinController } from "../pins/pinner";
import { ProtectionPublisher } from "../protection/publisher";
import { servingController } from "../releases/serving";
import { RemovalController } from "../removals/controller";
import { RoutesPublisher } from "../routes/publisher";
import { AwaitedRoutesController } from "../routes/awaited-controller";
import { Autoscaler } from "../scaling/autoscaler";
import { ScaleController } from "../scaling/controller";
import { ServiceController } from "../services/controller";
import { VolumeCapacity } from "../services/volume-capacity";
import { TrafficController } from "../traffic/controller";
import { UpdateController } from "../updates/controller";
import { ReconcileLoop } from "./reconcile-loop";

/** If the leader takes longer to answer, it is asked again before a command gets the view. */
const SLOW_RESPONSE_SEC = 2;

/** Starts the reconcile loop with all its controllers, and returns what it offers to commands. */
export function startLauncher(host: Host): LauncherClient {
  const launcher = new ReconcileLoop(host);
  const client = clientOf(launcher, (tasks) => services.forgetFailures(tasks));
  const context = ownContext(host, client);
  const feed = new Feed(launcher);
  const { network, routes } = feed.topics;
  const scales = new ScaleController(launcher);
  const removals = new RemovalController(launcher, context);
  const jobs = new JobController(launcher);
  const canaries = new CanaryController(launcher, routes);
  const moreLines = (): string =>
    scales.sharedText() + removals.sharedText() + jobs.shared.text() + canaries.sharedText();
  const completions = new CompletionController(launcher, moreLines);
  const capacity = new VolumeCapacity(launcher, context);
  const services = new ServiceController(launcher, feed.departures, completions, scales, removals, capacity);
  launcher.start([
    // Before the services, which would take the leader's rollback for a missed update.
    new UpdateController(launcher, context),
    canaries,
    pinController(launcher),
    servingController(launcher),
    new AddressPublisher(launcher, network),
    removals,
    scales,
    new Autoscaler(launcher, routes, scales),
    completions,
    services,
    jobs,
    new AbandonedDrainController(launcher, context),
    new AwaitedRoutesController(launcher, context),
    new RoutesPublisher(launcher, routes),
    new TrafficController(launcher, routes),
    namesController(launcher, network),
    new ProtectionPublisher(launcher, network),
    feed,
    laggardController(launcher, feed),
    damageController(launcher),
    new EventRecorder(launcher),
  ]);
  return client;
}

function clientOf(
  launcher: ReconcileLoop,
  forgetFailures: (tasks: readonly string[]) => void,
): LauncherClient {
  return {
    async view(maxAgeSec, service) {
      const { watcher } = launcher;
      if (maxAgeSec === 0 || watcher.age > maxAgeSec) await watcher.refresh();
      // This process may have been paused while it asked, and the command may end a task by this view.
      if (watcher.view.leader !== undefined && watcher.age > maxAgeSec + SLOW_RESPONSE_SEC)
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
