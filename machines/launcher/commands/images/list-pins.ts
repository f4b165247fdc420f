import type { ListedPin } from "../../../protocol/pin-format";
import { type Task, type View } from "../../../runtime/model/view";
import type { Handler } from "../../api/handler";
import { jobNames } from "../../jobs/job-files";
import { readServices, type Service } from "../../model/declared";
import { currentOf, pinOf } from "../../pins/current";
import { readHistory } from "../../pins/history";
import { reportedDigest } from "../../pins/pins";
import type { Context } from "../command";

export const listPins: Handler<"pins"> = {
  async run(context) {
    const services = readServices(context);
    const view = await context.launcher.view(context.periods.VIEW_SEC);
    const tasks = Map.groupBy(view.tasks, ({ service }) => service);
    const listed: ListedPin[] = [];
    for (const name of [...services.keys(), ...jobNames(context)]) {
      const service = services.get(name);
      const current = currentOf(context, name, service);
      const pin = pinOf(context, name, current?.definition);
      if (current === undefined || pin === undefined) continue;
      listed.push({
        ...pin,
        name,
        isJob: service === undefined,
        generation: Number(current.generation),
        running:
          service && !pin.isPulled ? await runningDigests(context, view, service, tasks.get(name)) : [],
        versions: readHistory(context, name, pin.tag),
      });
    }
    return listed;
  },
};

/** Replicas that have started before their tag was pinned run the copies of their agents, which may differ. */
async function runningDigests(
  context: Context,
  view: View,
  { wanted }: Service,
  tasks: readonly Task[] = [],
): Promise<string[]> {
  const hashes = new Set<string | undefined>(wanted.map(({ hash }) => hash));
  const reachable = new Set(view.agents.filter(({ isReachable }) => isReachable).map(({ id }) => id));
  const own = tasks.filter(
    (task) => task.isLive && !task.isFill && hashes.has(task.hash) && reachable.has(task.agent),
  );
  const oldest = new Map(own.sort((a, b) => b.startedAt - a.startedAt).map((task) => [task.agent, task]));
  const digests = await Promise.all([...oldest.values()].map((task) => reportedDigest(context, view, task)));
  return [...new Set(digests.flatMap((digest) => digest ?? []))];
}
