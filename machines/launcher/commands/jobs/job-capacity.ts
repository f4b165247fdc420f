import { BACKUP_RESOURCE } from "../../../../lib/contracts/backup-job";
import type { Shortage } from "../../../protocol/requests/waits";
import { jobFile, jobNames, readJobDefinition } from "../../jobs/job-files";
import { mayRun, occupiedAgents, shortageOf } from "../../jobs/shortage";
import { readServices } from "../../model/declared";
import { hasCapacity } from "../../model/capacity";
import type { Context } from "../command";

/** The requests of one deploy share a view of this age. */
const AGE_SEC = 1;

/** One job, or those that may run on the agents of one service. Neither means all. */
interface Choice {
  readonly job?: string;
  readonly beside?: string;
}

/** The jobs that fit on no agent beside the services. */
export async function shortages(context: Context, { job, beside }: Choice): Promise<Shortage[]> {
  const { files, launcher } = context;
  const jobs = (job === undefined ? jobNames(context) : [job]).map((name) => ({
    name,
    needs: readJobDefinition(context, name)?.resources ?? [],
  }));
  if (jobs.length === 0) return [];
  // This view has no tasks, so it is quick on a large cluster.
  const { agents, leader } = await launcher.view(AGE_SEC, "");
  const waiting = jobs.filter(({ needs }) => !agents.some((agent) => hasCapacity(agent, needs)));
  if (leader === undefined || waiting.length === 0) return [];
  const view = await launcher.view(AGE_SEC);
  // An agent that a new leader does not know yet may have capacity.
  if (view.leader?.lacking !== 0) return [];
  const occupied = occupiedAgents(view, [...readServices(context).values()]);
  const shared = occupied.filter(({ replicas }) => replicas.some(({ service }) => service === beside));
  return waiting
    .filter(({ needs }) => beside === undefined || shared.some((agent) => mayRun(agent, needs)))
    .flatMap(({ name, needs }) => {
      const shortage = shortageOf(needs, occupied);
      if (shortage === undefined) return [];
      const isBackup =
        needs.some((one) => one.name.startsWith(BACKUP_RESOURCE)) &&
        !files.exists(jobFile(context, name, "stopped"));
      return { text: `the job ${name} has no capacity to run: ${shortage}`, isBackup };
    });
}
