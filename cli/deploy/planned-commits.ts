/** Compares the commits of a checkout with the live ones, for a plan that changes something. */
import { type DeployedCluster } from "../../client/cluster/deployed-cluster";
import { ownOutputs } from "../../client/cluster/outputs/cluster-outputs";
import {
  type Checkout,
  inMemory,
  isInGit,
  type Memo,
  readCheckout,
  repositoriesOf,
} from "../../client/cluster/releases/checkout";
import { readInputs, missingInputsRefusal } from "../../client/cluster/releases/missing-inputs";
import { evaluateCommits } from "../../client/cluster/releases/older-commit";
import { readProject, stackFolder } from "../../client/stacks/stack-files";
import { type Block, provisionerInput } from "../../client/stacks/template";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import type { Sources } from "../../lib/contracts/release-format";
import { outputsOf } from "../../client/terraform/plan";
import { changesOf, resourcesOf } from "./summary/changes";
import type { PlannedCommit } from "./summary/summary";
import { queryAll, resultsOn } from "./summary/masters";
import { type Job, tasksOf } from "./summary/tasks";

/** The part of a plan that is about commits. */
export interface PlannedCommits {
  readonly commits: readonly PlannedCommit[];
  readonly warnings: readonly string[];
  /** Why a deploy must not apply the plan. */
  readonly refusal?: string;
}

/**
 * Undefined if nothing of the plan is in git. A plan without changes asks neither git nor the masters, and has at most a refusal: an
 * outdated submodule hides the change that the user means to deploy.
 *
 * @param included the services and jobs of the plan. If it leaves other changes pending, only these get the commit
 */
export async function plannedCommits(
  { plan, template, folder }: PlannedStack,
  included: readonly Pick<Job, "name">[],
  query = queryAll,
): Promise<PlannedCommits | undefined> {
  if (plan === undefined) {
    const refusal = missingInputsRefusal(
      readInputs(
        folder,
        folder,
        included.map(({ name }) => name),
      ),
      [],
    );
    return refusal === undefined ? undefined : { commits: [], warnings: [], refusal };
  }
  const [changes, memo] = [changesOf(plan, template), inMemory()];
  const outputs = ownOutputs(outputsOf(plan, "before"));
  const parts: PlannedCommits[] = [];
  // A plan that leaves changes pending lacks the resource `Release`, which depends on them.
  for (const { address, block, cluster } of resourcesOf(template)) {
    const checkout = checkoutIn(block, folder, memo);
    if (checkout === undefined) continue;
    const leaving = tasksOf(changes).leaving.filter(({ teardown }) => teardown.cluster === cluster);
    const isComplete = changes.some((one) => one.address === address);
    const own = [...checkout.tasks.keys()].filter(
      (name) => isComplete || included.some((one) => one.name === name),
    );
    const names = [...own, ...leaving.map(({ name }) => name)];
    const output = outputs.find(({ name }) => name === cluster);
    const { successions, ...decision } = evaluateCommits(
      { ...checkout, inputs: checkout.inputs && readInputs(folder, checkout.inputs.project, own) },
      await query(output, folder)("live-commits", { names }),
    );
    const commits = repositoriesOf(checkout).map(({ folder: top, commit }) => ({
      ...commit,
      folder: top,
      live: successions.flatMap(({ repository, live }) => (repository.folder === top ? live : [])),
    }));
    parts.push({ ...decision, commits });
  }
  if (parts.length === 0) return undefined;
  return {
    commits: [
      ...new Map(parts.flatMap(({ commits }) => commits).map((one) => [JSON.stringify(one), one])).values(),
    ],
    warnings: [...new Set(parts.flatMap(({ warnings }) => warnings))],
    refusal: parts.find(({ refusal }) => refusal !== undefined)?.refusal,
  };
}

/**
 * The same check for a command that applies the stacks in several phases, before the first one.
 *
 * @param cluster absent if its masters cannot be asked, so that only the checkout itself is checked
 * @throws Error if the commit of a stack is older than the live one, or its checkout is incomplete
 */
export async function refuseOlderCommits(project: string, cluster?: DeployedCluster): Promise<void> {
  const memo = inMemory();
  for (const [name, template] of readProject(project))
    for (const { block } of resourcesOf(template)) {
      const checkout = checkoutIn(block, stackFolder(project, name), memo);
      if (checkout === undefined) continue;
      const names = [...checkout.tasks.keys()];
      const live = cluster ? await resultsOn(cluster)("live-commits", { names }) : [];
      const { refusal } = evaluateCommits(checkout, live);
      if (refusal !== undefined) throw new Error(refusal);
    }
}

/** Undefined unless the block is that of the resource `Release`, and one of its folders is in git. */
function checkoutIn(block: Block | undefined, folder: string, memo: Memo): Checkout | undefined {
  const sources = provisionerInput(block, "record-release")?.sources;
  const checkout = sources && readCheckout(folder, unescaped(sources), memo);
  return checkout && isInGit(checkout) ? checkout : undefined;
}

/** The texts in a stack are templates. */
function unescaped({ project, folders }: Sources): Sources {
  const plain = (text: string): string => text.replace(/([$%])\1\{/g, "$1{");
  const entries = Object.entries(folders).map(([name, folder]) => [name, plain(folder)] as const);
  return { project: plain(project), folders: Object.fromEntries(entries) };
}
