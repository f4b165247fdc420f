import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { HEARTBEAT, sentAlerts, TEST } from "../../../client/cluster/monitoring/alertmanager";
import type { AskService } from "../../../client/cluster/monitoring/ask-service";

/** How long the channels may take, in seconds. The second replica of Alertmanager waits 15 for the first. */
const WAIT_SEC = 45;
const POLL_MS = 2_000;

/** Receivers of Alertmanager that get no messages for people. */
const SILENT = ["heartbeat", "nobody"];

/** Result of the test message on a channel. */
export type Delivery = "sent" | "failed" | "no answer";

/** Requests to each channel so far, those that have failed, and whether other channels of its kind count too. */
type Counts = ReadonlyMap<
  string,
  { readonly all: number; readonly failed: number; readonly isShared: boolean }
>;

/** Before version 0.27, Alertmanager counts requests only by their kind. These channels have another name than their kind. */
const KINDS: Readonly<Record<string, string>> = { mail: "email", ntfy: "webhook" };

/** The channels that take messages. The heartbeat does not. */
export function channelsOf(ask: AskService): string[] {
  const receivers = JSON.parse(ask({ path: "/api/v2/receivers" })[0] as string) as { name: string }[];
  return receivers.map(({ name }) => name).filter((name) => !SILENT.includes(name));
}

/**
 * Sends a message to all channels, and one that it is resolved some minutes later.
 *
 * @returns the result for each channel
 */
export async function sendTest(ask: AskService, channels: readonly string[]): Promise<Map<string, Delivery>> {
  const heartbeat = sentAlerts(ask).find(({ labels }) => labels.alertname === HEARTBEAT);
  const before = counts(ask, channels);
  const [startsAt, endsAt] = [-300, 120].map((offset) => new Date(Date.now() + offset * 1000).toISOString());
  const alert = {
    // The heartbeat's labels have the name of the cluster, and the link to the page.
    labels: { ...heartbeat?.labels, alertname: TEST, who: "test", test: randomUUID() },
    annotations: { summary: "This is a test", since: "now", affects: "Nothing", next: "nothing to do" },
    // An alert that is older than its group's wait is sent at once.
    startsAt,
    endsAt,
  };
  ask({ path: "/api/v2/alerts", body: [alert], toAll: true });
  const deadline = Date.now() + WAIT_SEC * 1000;
  for (;;) {
    await sleep(POLL_MS);
    const found = deliveries(before, counts(ask, channels));
    if (![...found.values()].includes("no answer") || Date.now() > deadline) return found;
  }
}

function deliveries(before: Counts, after: Counts): Map<string, Delivery> {
  return new Map(
    [...after].map(([channel, { all, failed, isShared }]) => {
      const earlier = before.get(channel) ?? { all: 0, failed: 0 };
      const hasFailed = failed > earlier.failed;
      // A shared count does not say whose request has succeeded.
      if (all - failed > earlier.all - earlier.failed && !(isShared && hasFailed)) return [channel, "sent"];
      return [channel, hasFailed ? "failed" : "no answer"];
    }),
  );
}

/** Reads the request counts from the metrics of all replicas. */
function counts(ask: AskService, channels: readonly string[]): Counts {
  const text = ask({ path: "/metrics", toAll: true }).join("\n");
  const isShared = !text.includes("receiver_name=");
  const metrics = [...text.matchAll(/^alertmanager_notification_requests_(failed_)?total\{(.*)\} (\S+)$/gm)];
  const found = new Map<string, { all: number; failed: number; isShared: boolean }>();
  for (const channel of channels) {
    const label = isShared ? `integration="${KINDS[channel] ?? channel}"` : `receiver_name="${channel}"`;
    for (const [, isFailed, , value] of metrics.filter(([, , labels]) => labels?.includes(label))) {
      const sums = found.get(channel) ?? { all: 0, failed: 0, isShared };
      sums[isFailed === undefined ? "all" : "failed"] += Number(value);
      found.set(channel, sums);
    }
  }
  return found;
}
