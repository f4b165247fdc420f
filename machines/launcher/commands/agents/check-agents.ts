import { isSettled, type View } from "../../../runtime/model/view";
import type { Handler } from "../../api/handler";
import { hasFormat, oldAgentsText } from "../../model/format";
import { type Context, Failure } from "../command";

export const checkAgents: Handler<"check-agents"> = {
  isHosted: () => true,
  async run(context) {
    // An agent that does not answer may have been replaced.
    const agents = (await settledView(context)).agents.filter(({ isReachable }) => isReachable);
    const old = agents.filter((agent) => !hasFormat(agent));
    if (old.length === 0) return {};
    if (old.length === agents.length)
      return {
        refusal: `${oldAgentsText(old)}\nIf cdktf-mesos did not set them up, pass plainMesos: true to MesosCluster.fromAttributes. No task was started or updated.`,
      };
    context.log(`warning: ${oldAgentsText(old)}`);
    return {};
  },
};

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
