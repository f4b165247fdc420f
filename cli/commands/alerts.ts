import { setTimeout as sleep } from "node:timers/promises";
import { randomUUID } from "node:crypto";
import { Command } from "commander";
import { ALERTS_TASK } from "../../lib/contracts/monitoring-names";
import { cluster } from "../../client/cluster/chosen-cluster";
import { alertmanagerOf, HEARTBEAT, sentAlerts, TEST } from "../../client/cluster/monitoring/alertmanager";
import type { ServiceClient } from "../../client/cluster/monitoring/service-client";
import { silenceLine, silences } from "../../client/cluster/monitoring/silences";
import { COMMAND, printReport, type Report } from "../../client/terminal/print";
import { textTable } from "../../client/terminal/text";

const HELP = `
Exit codes:
  0  no alert fires, or every channel has taken the test message
  1  an alert fires, no Prometheus sends any, or a channel has failed
  2  the command failed`;

export const command: Command = new Command("alerts")
  .description("List the alerts of the monitoring that fire now, and the silences.")
  .option("--test", "send a test message to every channel instead")
  .addHelpText("after", HELP)
  .action(async ({ test }: { test?: boolean }) => {
    const request = alertmanagerOf(await cluster());
    printReport(test === true ? await testReport(request) : alertReport(request));
  });

/** The alerts that fire, each with what to do, and the silences. */
export function alertReport(request: ServiceClient): Report {
  const all = sentAlerts(request);
  const alerts = all.filter(
    ({ labels, status }) =>
      ![HEARTBEAT, TEST].includes(labels.alertname ?? "") && status.inhibitedBy.length === 0,
  );
  const lines = alerts.flatMap(({ labels, annotations: { summary, since, next }, status }) => [
    `${summary}${status.silencedBy.length > 0 ? " (silenced)" : ""}`,
    `  ${labels.alertname} of ${labels.who}, since ${since}`,
    `  next: ${next}`,
  ]);
  // Without the heartbeat, an empty list would mean nothing.
  const isHeard = all.some(({ labels }) => labels.alertname !== TEST);
  const none = isHeard ? "no alert fires" : `no Prometheus has reported yet; see: npx ${COMMAND} status`;
  return {
    lines: [...(lines.length > 0 ? lines : [none]), ...silences(request).map(silenceLine)],
    ok: isHeard && alerts.length === 0,
  };
}

/** Sends the test message, and lists how each channel has taken it. */
export async function testReport(request: ServiceClient): Promise<Report> {
  const channels = channelsOf(request);
  if (channels.length === 0) {
    const line =
      "'alerts' has only a heartbeat, which takes no messages; add a channel, such as mail or webhook";
    return { lines: [line], ok: false };
  }
  const results = [...(await sendTest(request, channels))];
  const ok = results.length > 0 && results.every(([, result]) => result === "sent");
  const last = ok
    ? "a second message follows in a few minutes, when the test is resolved"
    : `to see why, run: npx ${COMMAND} logs ${ALERTS_TASK}`;
  return { lines: [...textTable(["channel", "test message"], results), "", last], ok };
}

/** How long the channels may take, in seconds. The second replica of Alertmanager waits 15 for the first. */
const WAIT_SEC = 45;
const POLL_MS = 2_000;

/** Receivers of Alertmanager that get no messages for people. */
const SILENT = ["heartbeat", "nobody"];

/** Result of the test message on a channel. */
type Delivery = "sent" | "failed" | "no answer";

/** Requests to each channel so far, those that have failed, and whether other channels of its kind count too. */
type Counts = ReadonlyMap<
  string,
  { readonly all: number; readonly failed: number; readonly isShared: boolean }
>;

/** Before version 0.27, Alertmanager counts requests only by their kind. These channels have another name than their kind. */
const KINDS: Readonly<Record<string, string>> = { mail: "email", ntfy: "webhook" };

/** The channels that take messages. The heartbeat does not. */
function channelsOf(request: ServiceClient): string[] {
  const receivers = JSON.parse(request({ path: "/api/v2/receivers" })[0] as string) as { name: string }[];
  return receivers.map(({ name }) => name).filter((name) => !SILENT.includes(name));
}

/**
 * Sends a message to all channels, and one that it is resolved some minutes later.
 *
 * @returns the result for each channel
 */
async function sendTest(request: ServiceClient, channels: readonly string[]): Promise<Map<string, Delivery>> {
  const heartbeat = sentAlerts(request).find(({ labels }) => labels.alertname === HEARTBEAT);
  const before = counts(request, channels);
  const [startsAt, endsAt] = [-300, 120].map((offset) => new Date(Date.now() + offset * 1000).toISOString());
  const alert = {
    // The heartbeat's labels have the name of the cluster, and the link to the page.
    labels: { ...heartbeat?.labels, alertname: TEST, who: "test", test: randomUUID() },
    annotations: { summary: "This is a test", since: "now", affects: "Nothing", next: "nothing to do" },
    // An alert that is older than its group's wait is sent at once.
    startsAt,
    endsAt,
  };
  request({ path: "/api/v2/alerts", body: [alert], toAll: true });
  const deadline = Date.now() + WAIT_SEC * 1000;
  for (;;) {
    await sleep(POLL_MS);
    const found = deliveries(before, counts(request, channels));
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
function counts(request: ServiceClient, channels: readonly string[]): Counts {
  const text = request({ path: "/metrics", toAll: true }).join("\n");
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
