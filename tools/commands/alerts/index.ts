import { userInfo } from "node:os";
import { Command, InvalidArgumentError, Option } from "commander";
import { COMMAND } from "../../terminal/command-name";
import { textTable } from "../../terminal/text-table";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { readDuration } from "../../terminal/past-time";
import { alertmanagerOf, ALERTS_TASK, HEARTBEAT, sentAlerts, TEST } from "../../cluster-client/monitoring/alertmanager";
import type { AskService } from "../../cluster-client/monitoring/ask-service";
import { ALL, endSilences, silence, silenceLine, silences } from "../../cluster-client/monitoring/silences";
import { channelsOf, sendTest } from "./test-message";

const HELP = `
Exit codes:
  0  no alert fires, or every channel has taken the test message
  1  an alert fires, no Prometheus sends any, or a channel has failed
  2  the command failed`;

/** Lines to print, and whether all in them is as it should be. */
interface Report {
  readonly lines: readonly string[];
  readonly well: boolean;
}

/** The `alerts` command. @param cluster finds the cluster */
export function alertsCommand(cluster: () => Promise<DeployedCluster>): Command {
  return new Command("alerts")
    .description("List the alerts of the monitoring that fire now, and the silences.")
    .option("--test", "send a test message to every channel instead")
    .addHelpText("after", HELP)
    .action(async ({ test }: { test?: boolean }) => {
      const ask = alertmanagerOf(await cluster());
      const { lines, well } = test === true ? await testReport(ask) : alertReport(ask);
      process.stdout.write(`${lines.join("\n")}\n`);
      process.exitCode = well ? 0 : 1;
    });
}

/** The `silence` command. @param cluster finds the cluster */
export function silenceCommand(cluster: () => Promise<DeployedCluster>): Command {
  return new Command("silence")
    .description("Send no messages about something for a time. The monitoring page still shows its alerts.")
    .argument(
      "<what>",
      `a service, machine address, volume, route or job; an alert, like DiskFillsUp; or ${ALL}`,
    )
    .addOption(new Option("--for <time>", "like 30m, 2h or 7d").argParser(duration).default(3_600, "1h"))
    .addOption(new Option("--end", "end the silence instead").conflicts("for"))
    .action(async (what: string, options: { for: number; end?: boolean }) => {
      const ask = alertmanagerOf(await cluster());
      const ended = (count: number) =>
        count === 0 ? `${what} was not silenced` : `the silence of ${what} has ended`;
      const line =
        options.end === true
          ? ended(endSilences(ask, what))
          : silence(ask, { what, seconds: options.for, by: userInfo().username });
      process.stdout.write(`${line}\n`);
    });
}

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
    well: isHeard && alerts.length === 0,
  };
}

/** Sends the test message, and lists how each channel has taken it. */
export async function testReport(ask: AskService): Promise<Report> {
  const channels = channelsOf(ask);
  if (channels.length === 0) {
    const line =
      "'alerts' has only a heartbeat, which takes no messages; add a channel, such as mail or webhook";
    return { lines: [line], well: false };
  }
  const results = [...(await sendTest(ask, channels))];
  const well = results.length > 0 && results.every(([, result]) => result === "sent");
  const last = well
    ? "a second message follows in a few minutes, when the test is resolved"
    : `to see why, run: npx ${COMMAND} logs ${ALERTS_TASK}`;
  return { lines: [...textTable(["channel", "test message"], results), "", last], well };
}

function duration(text: string): number {
  const seconds = readDuration(text);
  if (!seconds) throw new InvalidArgumentError("it must be a length of time, like 30m, 2h or 7d.");
  return seconds;
}
