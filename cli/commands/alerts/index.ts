import { Command } from "commander";
import { ALERTS_TASK } from "../../../lib/contracts/monitoring-names";
import { cluster } from "../../../client/cluster/chosen-cluster";
import { alertmanagerOf, HEARTBEAT, sentAlerts, TEST } from "../../../client/cluster/monitoring/alertmanager";
import type { AskService } from "../../../client/cluster/monitoring/ask-service";
import { silenceLine, silences } from "../../../client/cluster/monitoring/silences";
import { COMMAND } from "../../../client/terminal/command-name";
import { printReport, type Report } from "../../../client/terminal/print";
import { textTable } from "../../../client/terminal/text-table";
import { channelsOf, sendTest } from "./test-message";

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
    const ask = alertmanagerOf(await cluster());
    printReport(test === true ? await testReport(ask) : alertReport(ask));
  });

/** The alerts that fire, each with what to do, and the silences. */
export function alertReport(ask: AskService): Report {
  const all = sentAlerts(ask);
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
    lines: [...(lines.length > 0 ? lines : [none]), ...silences(ask).map(silenceLine)],
    ok: isHeard && alerts.length === 0,
  };
}

/** Sends the test message, and lists how each channel has taken it. */
export async function testReport(ask: AskService): Promise<Report> {
  const channels = channelsOf(ask);
  if (channels.length === 0) {
    const line =
      "'alerts' has only a heartbeat, which takes no messages; add a channel, such as mail or webhook";
    return { lines: [line], ok: false };
  }
  const results = [...(await sendTest(ask, channels))];
  const ok = results.length > 0 && results.every(([, result]) => result === "sent");
  const last = ok
    ? "a second message follows in a few minutes, when the test is resolved"
    : `to see why, run: npx ${COMMAND} logs ${ALERTS_TASK}`;
  return { lines: [...textTable(["channel", "test message"], results), "", last], ok };
}
