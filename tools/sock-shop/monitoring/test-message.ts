import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { HEARTBEAT, sentAlerts, TEST } from "./alertmanager";
import type { AskService } from "./ask-service";

/** How long the channels may take, in seconds. The second copy of Alertmanager waits 15 for the first. */
const WAIT_SEC = 45;
const AGAIN_MS = 2_000;

/** Receivers of Alertmanager that get no messages for people. */
const SILENT = ["heartbeat", "nobody"];

/** How a channel has taken the test message. */
export type Delivery = "sent" | "failed" | "no answer";

/** Requests to each channel so far, and those that have failed. */
type Counts = ReadonlyMap<string, { readonly all: number; readonly failed: number }>;

/** Whether any channel takes messages. The heartbeat does not. */
export function hasChannels(ask: AskService): boolean {
  const receivers = JSON.parse(ask({ path: "/api/v2/receivers" })[0] as string) as { name: string }[];
  return receivers.some(({ name }) => !SILENT.includes(name));
}

/**
 * Sends a message to all channels, and one that it is resolved some minutes later.
 *
 * @returns the result for each channel
 */
export async function sendTest(ask: AskService): Promise<Map<string, Delivery>> {
  const heartbeat = sentAlerts(ask).find(({ labels }) => labels.alertname === HEARTBEAT);
  const before = counts(ask);
  const [startsAt, endsAt] = [-300, 120].map((offset) => new Date(Date.now() + offset * 1000).toISOString());
  const alert = {
    // It has the name of the cluster, and the link to the page.
    labels: { ...heartbeat?.labels, alertname: TEST, who: "test", test: randomUUID() },
    annotations: { summary: "This is a test", since: "now", affects: "Nothing", next: "nothing to do" },
    // An alert that is older than its group's wait is sent at once.
    ...{ startsAt, endsAt },
  };
  ask({ path: "/api/v2/alerts", body: [alert], toAll: true });
  const deadline = Date.now() + WAIT_SEC * 1000;
  for (;;) {
    await sleep(AGAIN_MS);
    const found = deliveries(before, counts(ask));
    if (![...found.values()].includes("no answer") || Date.now() > deadline) return found;
  }
}

function deliveries(before: Counts, after: Counts): Map<string, Delivery> {
  return new Map(
    [...after].map(([channel, { all, failed }]) => {
      const earlier = before.get(channel) ?? { all: 0, failed: 0 };
      if (all - failed > earlier.all - earlier.failed) return [channel, "sent"];
      return [channel, failed > earlier.failed ? "failed" : "no answer"];
    }),
  );
}

/** Reads them from the metrics of all copies. */
function counts(ask: AskService): Counts {
  const text = ask({ path: "/metrics", toAll: true }).join("\n");
  const found = new Map<string, { all: number; failed: number }>();
  const metric = /^alertmanager_notification_requests_(failed_)?total\{.*receiver_name="(\w+)".*\} (\S+)$/gm;
  for (const [, isFailed, channel = "", value] of text.matchAll(metric)) {
    if (SILENT.includes(channel)) continue;
    const sums = found.get(channel) ?? { all: 0, failed: 0 };
    sums[isFailed === undefined ? "all" : "failed"] += Number(value);
    found.set(channel, sums);
  }
  return found;
}
