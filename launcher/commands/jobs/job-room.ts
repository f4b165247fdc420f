import { jobFile, jobNames } from "../../jobs/job-files";
import { mayRun, occupiedAgents, shortageOf } from "../../jobs/shortage";
import { readServices } from "../../model/declared";
import { parseJson, type TaskInfo } from "../../model/definition";
import { hasRoom } from "../../model/room";
import type { Command, Context } from "../command";

/** The commands of one deploy share a view of this age. */
const AGE_SEC = 1;

/** One job, or those that may run on the agents of one service. Neither means all. */
interface Choice {
  readonly job?: string;
  readonly beside?: string;
}

/** Prints a line for each job that fits on no agent beside the services. */
export const JOB_ROOM: Command = {
  usage: "",
  accepts: (args) => args.length === 0,
  isHosted: () => true,
  async run(context) {
    for (const line of await shortages(context, {})) context.print(`${line}\n`);
  },
};

/** Logs those lines. `tools/deploy/progress/script-reader.ts` recognises them. */
export async function warnOfNoRoom(context: Context, choice: Choice): Promise<void> {
  // A failure here must not roll back a service that runs.
  for (const line of await shortages(context, choice).catch(() => [])) context.log(`warning: ${line}`);
}

async function shortages(context: Context, { job, beside }: Choice): Promise<string[]> {
  const { files, launcher } = context;
  const jobs = (job === undefined ? jobNames(context) : [job]).map((name) => ({
    name,
    needs: parseJson<TaskInfo>(files.read(jobFile(context, name, "json")))?.resources ?? [],
  }));
  if (jobs.length === 0) return [];
  // This view has no tasks, so it is quick on a large cluster.
  const { agents, leader } = await launcher.view(AGE_SEC, "");
  const waiting = jobs.filter(({ needs }) => !agents.some((agent) => hasRoom(agent, needs)));
  if (leader === undefined || waiting.length === 0) return [];
  const view = await launcher.view(AGE_SEC);
  // An agent that a new leader does not know yet may have room.
  if (view.leader?.lacking !== 0) return [];
  const occupied = occupiedAgents(view, [...readServices(context).values()]);
  const shared = occupied.filter(({ replicas }) => replicas.some(({ service }) => service === beside));
  return waiting
    .filter(({ needs }) => beside === undefined || shared.some((agent) => mayRun(agent, needs)))
    .flatMap(({ name, needs }) => {
      const shortage = shortageOf(needs, occupied);
      return shortage === undefined ? [] : `the job ${name} has no room to run: ${shortage}`;
    });
}
