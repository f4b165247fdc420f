import type { LauncherClient } from "../commands/command";
import { eventsPart } from "../events/recorder";
import { jobsPart } from "../jobs/job-runner";
import { onlyService } from "../model/view";
import { routesPart } from "../routes/publisher";
import { ServiceRunner } from "../services/service-runner";
import type { Host } from "../system/ports";
import { LauncherProcess } from "./process";

/** Starts the launcher's process with all its parts, and returns what it offers to commands. */
export function startLauncher(host: Host): LauncherClient {
  const launcher = new LauncherProcess(host);
  const services = new ServiceRunner(launcher);
  launcher.start([services, jobsPart(launcher), routesPart(launcher), eventsPart(launcher)]);
  return {
    async view(maxAgeSec, service) {
      const isYoung = maxAgeSec > 0 && launcher.watcher.age <= maxAgeSec;
      return onlyService(isYoung ? launcher.view : await launcher.refresh(), service);
    },
    async reload(name, forget = []) {
      launcher.reload(name);
      services.forgetFailures(forget);
    },
  };
}
