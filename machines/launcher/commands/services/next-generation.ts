import { generationAt } from "../../../protocol/generation";
import { secondsOf } from "../../../runtime/model/ids";
import { isSettled, type View } from "../../../runtime/model/view";
import { readService, type Service } from "../../model/declared";
import { readRemovals } from "../../model/removals";
import type { Context } from "../command";

/** A roll-back takes the generation right after that of its update, so the next change must leave that one out. */
const GAP_SEC = 2;

/** The generation for the next change of a service: the time on this master, unless the service has a later generation already. */
export async function nextGeneration(context: Context, name: string): Promise<number> {
  const service = readService(context, name);
  const { tasks } = await viewOf(context, service);
  const known = [
    ...service.wanted.map(({ declaredAt }) => declaredAt),
    ...[...service.installed, ...tasks].map(({ generation }) => generation),
    generationAt(service.scale?.at ?? 0),
    readRemovals(context).get(name) ?? NaN,
  ];
  const after = known.map((generation) => secondsOf(generation) + GAP_SEC).filter(Number.isFinite);
  return generationAt(Math.max(context.clock.now(), ...after));
}

/** A new master learns the generations of a service only from its tasks, so it waits a while for their agents. */
async function viewOf({ launcher, clock, periods }: Context, { name, installed }: Service): Promise<View> {
  const deadline = clock.elapsed() + (installed.length === 0 ? periods.ANSWER_SEC : 0);
  for (;;) {
    const view = await launcher.view(periods.VIEW_SEC, name);
    if (isSettled(view, clock.now(), periods) || clock.elapsed() >= deadline) return view;
    await clock.sleep(1);
  }
}
