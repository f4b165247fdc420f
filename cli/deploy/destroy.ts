import { forgetState } from "../../client/cluster/state-copy";
import { projectEnvironments, stackNamed } from "../../client/stacks/stack-files";
import { isPreview } from "../../lib/contracts/environment-format";
import { inOrder, type ListedStack } from "../../client/stacks/manifest";
import { COMMAND } from "../../client/terminal/print";
import { applyPlan, type ApplyOptions, confirm, showPlan } from "./apply";
import { refuseApplication } from "./chosen-services";
import { dependentsOf, UnknownStack } from "./chosen-stacks";
import { commandLine } from "./failure";
import { leftAtDestroy, type Removal } from "./leftovers";
import { moveStates } from "./move-states";
import { inSession, type Session } from "./session";
import { createdClusters, refuseDeployedEnvironments } from "./shared-cluster";
import type { PlannedStack, StackRunner } from "../../client/terraform/stack-runner";

/**
 * Destroys stacks, each before those that it depends on. It shows all plans first, and asks once.
 *
 * @param names of the stacks; none means all of the program. One that has left the program needs its full name.
 */
export async function destroy(names: readonly string[], options: ApplyOptions): Promise<void> {
  const afterStop = `stopped; Terraform has written its state. To continue, run ${commandLine(names, options, "destroy")} again`;
  const stacks = names.map((name) => stackNamed(process.cwd(), name));
  await inSession(names, { ...options, stacks, destroys: true }, afterStop, async (session) => {
    const { signal } = session.stop;
    const { all, chosen, removed, runnerOf } = session;
    const dependents = dependentsOf(
      inOrder([...all, ...removed.filter(({ canDestroy }) => canDestroy)]),
      chosen,
    );
    if (options.migrateState) await moveStates([...chosen, ...dependents].map(runnerOf), true, signal);
    await refuseDeployed(dependents, session);
    const leaving = chosen.flatMap((stack) => createdClusters(runnerOf(stack).template));
    const changing = new Map<StackRunner, [PlannedStack, Removal[]]>();
    for (const runner of chosen.map(runnerOf).reverse()) {
      const planned = await runner.plan(true, signal);
      await refuseDeployedEnvironments(planned, signal);
      const left = await leftAtDestroy(runner, planned, leaving, signal);
      await showPlan({ ...planned, leftovers: left }, options);
      if (planned.plan !== undefined || left.some(({ lines }) => lines.length > 0))
        changing.set(runner, [planned, left]);
    }
    const question = `Destroy ${[...changing.keys()].map(({ name }) => name).join(" and ")}?`;
    if (changing.size > 0) await confirm(question, options, signal);
    for (const [runner, [planned, left]] of changing) {
      if (planned.plan !== undefined) await applyPlan(session, runner, planned, options);
      for (const removal of left) await removal.run();
    }
    const environment = projectEnvironments(session.project)?.chosen;
    if (environment !== undefined && isPreview(environment)) await forgetState(environment);
  }).catch((error: unknown) => {
    if (error instanceof UnknownStack) refuseApplication(error.typed);
    throw error;
  });
}

/** Services cannot be destroyed after their cluster. */
async function refuseDeployed(
  dependents: readonly ListedStack[],
  { chosen, runnerOf, stop }: Session,
): Promise<void> {
  for (const stack of dependents) {
    const { plan } = await runnerOf(stack).plan(true, stop.signal);
    if (!plan?.resource_changes?.length) continue;
    const names = [...chosen, stack].map(({ name }) => name).join(" ");
    throw new Error(
      `the stack ${stack.name} is deployed, and depends on ${stack.dependencies.join(" and ")}; destroy it too: npx ${COMMAND} destroy ${names}`,
    );
  }
}
