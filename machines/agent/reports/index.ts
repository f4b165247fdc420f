/** The units for logs, metrics and notices. Each is a process of its own, because each has rights that the others must not have. */
import { nodeDisk } from "../../runtime/system/node-disk";
import { nodeWeb } from "../../runtime/system/node-web";
import { storeLogs } from "../logs/store-logs";
import { Pauses } from "../logs/pauses";
import { sendLogs } from "../logs/send-logs";
import type { Machine } from "../machine";
import { metricsPages } from "../metrics/pages";
import { heedNotices } from "../notices/heed-notices";
import { metricsServer } from "../system/metrics-server";
import { nodeSandboxes } from "../system/node-sandboxes";

/** `systemd-socket-activate` listens, and starts this program with the socket at the first connection. */
const LISTENER = { fd: 3 };

export const REPORTS = {
  logs: (machine) => untilStopped(machine, storeLogs),
  cloudwatch: (machine) => untilStopped(machine, sendLogs),
  metrics: async (machine) => void metricsServer(metricsPages(withPorts(machine))).listen(LISTENER),
  notices: (machine) => heedNotices(withPorts(machine)),
} satisfies Record<string, (machine: Machine) => Promise<void>>;

function withPorts(machine: Machine) {
  const web = nodeWeb(`${machine.root}/etc/ssl/certs/ca-certificates.crt`);
  const print = (lines: Buffer): Promise<void> =>
    new Promise((done, fail) => process.stdout.write(lines, (error) => (error ? fail(error) : done())));
  return { ...machine, disk: nodeDisk, sandboxes: nodeSandboxes, web, print };
}

type Loop = (machine: ReturnType<typeof withPorts>, pauses: Pauses) => Promise<void>;

async function untilStopped(machine: Machine, loop: Loop): Promise<void> {
  const pauses = new Pauses(machine.clock);
  process.on("SIGTERM", pauses.stop);
  await loop(withPorts(machine), pauses);
  // Its watches would keep the process alive.
  process.exit(0);
}
