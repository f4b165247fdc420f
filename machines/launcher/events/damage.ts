import type { Launcher, Controller } from "../daemon/controller";
import { damagedFiles, REPAIR } from "../model/damage";

/** Logs each damaged file, and records an event for it. Files are checked when the process starts, as after a loss of power. */
export function damageController(launcher: Launcher): Controller {
  const { host } = launcher;
  let known: readonly string[] = [];
  return {
    reconcile: () => undefined,
    reload(name) {
      if (name !== undefined) return;
      const damaged = damagedFiles(host);
      for (const path of damaged.filter((one) => !known.includes(one))) {
        host.log(`${path} is damaged; ${REPAIR}`);
        const reason = `${path}; ${REPAIR}`;
        launcher.note({ time: Math.floor(host.clock.now()), kind: "damaged", machine: host.address, reason });
      }
      known = damaged;
    },
  };
}
