/** Signs the changes of a run of Terraform, and refuses a plain apply of an older commit. */
import type { DeployProvisionerInputs, OfRelease } from "../../../../lib/contracts/deploy-provisioners";
import type { Origin, Signature } from "../../../../lib/contracts/release-format";
import { mergedHistory } from "../../../../machines/protocol/release-history";
import type { QueryAll } from "../../data-guard";
import {
  type Checkout,
  isInGit,
  newSignature,
  originOfTask,
  readCheckout,
  withCommits,
} from "../../releases/checkout";
import { evaluateCommits } from "../../releases/older-commit";
import { report } from "../report";
import { runId, runKind, sharedInRun } from "../terraform-run";
import { withLaunchers } from "./connection";
import type { Launchers } from "./launchers";

/** Each folder is read once for all provisioners of a run, so a checkout during the deploy does not split it. */
function checkoutOf({ sources }: OfRelease): Checkout {
  try {
    return readCheckout(process.cwd(), sources, sharedInRun);
  } catch (error) {
    // A destroy deploys no code, so it needs no commit.
    if (runKind() === "destroy") return { tasks: new Map() };
    throw error;
  }
}

/** The signature for the changes of a provisioner. */
export function signatureOf(input: OfRelease): Signature {
  const own = sharedInRun("signature", () => ({ ...newSignature(), id: runId() }));
  return withCommits({ ...own, stack: input.stack }, checkoutOf(input));
}

/**
 * Refuses a plain apply of an older commit or an incomplete checkout, once for each task. The resource `Release` does so for all, before any other change. A deploy
 * that fails leaves no such resource, so each provisioner does it too.
 *
 * @returns the warnings
 */
export async function requireNewerCommit(
  query: QueryAll,
  input: OfRelease & { readonly name?: string },
): Promise<readonly string[]> {
  const { name, stack, sources } = input;
  const isChecked = (task: string, is: boolean) => sharedInRun(`checked ${stack} ${task}`, () => is);
  const checkout = checkoutOf(input);
  if (!isInGit(checkout) || (name && isChecked(name, false)) || runKind() !== "plain") return [];
  const names = name === undefined ? Object.keys(sources.folders) : [name];
  const responses = await query("live-commits", { names });
  const { refusal, warnings } = evaluateCommits(checkout, responses);
  if (refusal !== undefined) throw new Error(refusal);
  if (responses.length > 0) for (const task of names) isChecked(task, true);
  return warnings;
}

/** The creation of that resource, which comes last. The deploy has succeeded by then, so this only warns. The state stays current. */
export async function recordRelease(input: DeployProvisionerInputs["record-release"]): Promise<void> {
  await withLaunchers(input, ({ launchers }) => recordReleaseOnMasters(launchers, input), {
    isPassive: true,
  }).catch(({ message }: Error) =>
    report({ text: `warning: the end of this deploy was not recorded: ${message}` }),
  );
}

/** Also gives a new master the history, if it was replaced without a hand-over. @throws LauncherError if no master has recorded it */
export async function recordReleaseOnMasters(launchers: Launchers, input: OfRelease): Promise<void> {
  const checkout = checkoutOf(input);
  const groups = Map.groupBy(checkout.tasks.keys(), (name) => JSON.stringify(originOfTask(checkout, name)));
  const declared = [...groups].map(([origin, names]) => ({ ...(JSON.parse(origin) as Origin), names }));
  const responses = await launchers.each({ waits: false }, "record-release", {
    by: signatureOf(input),
    declared,
  });
  const beginnings = new Set(responses.flatMap(({ result }) => result ?? []));
  if (beginnings.size === 0) throw responses[0]?.error ?? new Error("the cluster has no master");
  if (beginnings.size === 1) return;
  const histories = await launchers.results("releases", {});
  await launchers.each({ waits: false }, "add-releases", { history: mergedHistory(histories) });
}
