import type { HandOver } from "../../protocol/hand-over-format";
import { sha256 } from "../../../lib/contracts/hash";
import { HISTORY_PREFIX } from "../../../lib/contracts/release-format";
import type { Host } from "../../runtime/system/ports";
import type { Handler } from "../api/handler";
import type { Context } from "../commands/command";
import { type Job, jobNames, readJob } from "../jobs/job-files";
import { manifestsHandOver } from "../manifests/manifests";
import { readServices } from "../model/declared";
import { readHistory } from "../releases/history-file";
import { rulesHandOver } from "../traffic/rules-file";
import { suspendJobs, readHandOver } from "./files";
import { jobHandOver } from "./jobs";
import { serviceHandOver } from "./services";

/** How long the runs of jobs may take to end, in seconds. The replacement ends those that run on its machines. */
const WAIT_SEC = 300;

export const handOver: Handler<"hand-over"> = {
  async run(context, { isLast }) {
    if (isLast) await finishJobs(context);
    return [
      ...context.files.list(context.paths.handOver).flatMap((name) => readHandOver(context, name) ?? []),
      ...[...readServices(context).values()].map((service) => serviceHandOver(context, service)),
      ...jobsOf(context).map((job) => jobHandOver(context, job)),
      ...historyHandOver(context),
      ...rulesHandOver(context),
      ...manifestsHandOver(context),
    ];
  },
};

/** A new master gets the history of each old one, so different ones need different names. */
function historyHandOver(host: Host): HandOver[] {
  const history = readHistory(host);
  const hash = sha256(JSON.stringify(history)).slice(0, 16);
  return history.releases.length === 0 ? [] : [{ name: `${HISTORY_PREFIX}${hash}`, hash, history }];
}

function jobsOf(host: Host): Job[] {
  return jobNames(host).flatMap((name) => readJob(host, name) ?? []);
}

async function finishJobs(context: Context): Promise<void> {
  const { clock, periods } = context;
  if (jobNames(context).length === 0) return;
  suspendJobs(context);
  const deadline = clock.elapsed() + WAIT_SEC;
  // A run that was just being started needs a moment to reach the record.
  do await clock.sleep(periods.GAP_SEC);
  while (clock.elapsed() < deadline && jobsOf(context).some(({ runs }) => runs[0]?.ended === 0));
}
