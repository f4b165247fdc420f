import { type AgentRequirement, parseJson } from "../../model/definition";
import { type Agent, isSettled, type View } from "../../model/view";
import { type Command, type Context, Failure } from "../command";

/**
 * Fails if an agent is too old for a task that it may run, and names all such agents. Standard input has the requirements, as a line of
 * JSON.
 */
export const checkAgents: Command = {
  usage: "[-] <REQUIREMENTS",
  accepts: (args) => ["", "-"].includes(args.join(" ")),
  isHosted: (_, [input]) => input === "-",
  async run(context) {
    const requirements = parseJson<AgentRequirement[]>(await context.input(/\n/));
    if (requirements === undefined) throw new Failure("the upload is damaged; deploy again");
    const { agents } = await settledView(context);
    const refusals = new Map<string, string[]>();
    for (const requirement of requirements) {
      const old = agents.filter((agent) => isTooOld(agent, requirement)).map(({ hostname }) => hostname);
      const key = old.sort((a, b) => a.localeCompare(b, "en", { numeric: true })).join(", ");
      const use = `'${requirement.property}' of ${requirement.tasks.join(", ")}`;
      if (old.length > 0) refusals.set(key, [...(refusals.get(key) ?? []), use]);
    }
    if (refusals.size === 0) return;
    for (const [addresses, uses] of refusals)
      context.printError(`agents of an earlier release (${addresses}) would ignore ${uses.join("; ")}\n`);
    context.printError(
      "no task was started or updated. Renew these agents in the project that declares them, and deploy again: npx cdktf-mesos renew\n" +
        "if cdktf-mesos did not set them up, do without these properties, and set defaultsVersion to V6 at most\n",
    );
    throw new Failure("");
  },
};

/** An agent that does not answer may have been replaced. If it comes back, it gets no such task. */
function isTooOld({ isReachable, resources }: Agent, { resource, where }: AgentRequirement): boolean {
  return isReachable && where.every((name) => name in resources) && !(resource in resources);
}

/** A new leader does not know all agents at once. */
async function settledView({ launcher, clock, periods }: Context): Promise<View> {
  const began = clock.elapsed();
  for (;;) {
    // No service has an empty name, so this view comes without tasks.
    const view = await launcher.view(0, "");
    if (isSettled(view, clock.now(), periods)) return view;
    if (clock.elapsed() - began >= periods.MASTER_SEC + periods.SETTLE_SEC)
      throw new Failure(
        "no leading master answers, so the agents cannot be checked; see: npx cdktf-mesos status",
      );
    await clock.sleep(1);
  }
}
