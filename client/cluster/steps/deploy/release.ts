/** Signs the changes of a run of Terraform, and refuses a plain apply of an older commit. */
import type { DeployStepInputs, OfRelease } from "../../../../lib/contracts/deploy-steps";
import type { Signature } from "../../../../lib/contracts/release-format";
import { mergedHistory } from "../../../../lib/contracts/release-history";
import type { LiveCommits } from "../../../../lib/contracts/requests/releases";
import {
  type Checkout,
  newSignature,
  originOf,
  readCheckout,
  repositoriesOf,
  withCommits,
} from "../../releases/checkout";
import { judgeCommits } from "../../releases/older-commit";
import { declaredOf } from "../machines";
import { noteRefusal } from "../mark-copy";
import { report } from "../report";
import { isOfCommand, mayBeDestroy, runId, sharedInRun } from "../terraform-run";
import { withLaunchers } from "./connection";
import type { Launchers } from "./launchers";

/** These two steps change nothing but the history, so the masters' copy of the state stays current. */
const PASSIVE = { isPassive: true };

/** The first step of a run that needs a folder reads it for all, so a checkout during the deploy does not split it. */
const checkoutOf = ({ sources }: OfRelease): Checkout => readCheckout(process.cwd(), sources, sharedInRun);

/** The signature for the changes of a step. */
export function signatureOf(input: OfRelease): Signature {
  const own = sharedInRun("signature", () => ({ ...newSignature(), id: runId() }));
  return withCommits({ ...own, stack: input.stack }, checkoutOf(input));
}

/** The destroy of the resource `Release`, which comes before any other change. Our commands have checked their plan. */
export async function checkRelease(input: DeployStepInputs["check-release"]): Promise<void> {
  if (!hasCommits(input) || isOfCommand() || mayBeDestroy()) return;
  let answers: LiveCommits[] = [];
  const ask = async ({ launchers }: { launchers: Launchers }) =>
    (answers = await askLive(launchers, Object.keys(input.sources.folders)));
  // The steps that follow explain a login that fails.
  await withLaunchers(input, ask, PASSIVE).catch(() => undefined);
  if (answers.length === 0) return;
  const { refusal, warnings } = judgeCommits(checkoutOf(input), answers);
  if (refusal !== undefined) {
    noteRefusal(declaredOf(input.access));
    throw new Error(refusal);
  }
  for (const text of warnings) report({ text: `warning: ${text}` });
  for (const name of Object.keys(input.sources.folders)) sharedInRun(checkedKey(input, name), () => true);
}

/** The same for one task, before a step changes it. A deploy that fails leaves no resource `Release` for the next one. */
export async function requireNewerCommit(
  launchers: Launchers,
  input: OfRelease & { readonly name: string },
): Promise<void> {
  if (
    isOfCommand() ||
    !hasCommits(input) ||
    sharedInRun(checkedKey(input, input.name), () => false) ||
    mayBeDestroy()
  )
    return;
  const { refusal } = judgeCommits(checkoutOf(input), await askLive(launchers, [input.name]));
  if (refusal !== undefined) throw new Error(refusal);
}

/** The creation of that resource, which comes last. The deploy has succeeded by then, so this only warns. */
export async function recordRelease(input: DeployStepInputs["record-release"]): Promise<void> {
  await withLaunchers(input, ({ launchers }) => recordDeploy(launchers, input), PASSIVE).catch(
    ({ message }: Error) => report({ text: `warning: the end of this deploy was not recorded: ${message}` }),
  );
}

/** Also gives a new master the history, if it was replaced without a hand-over. @throws LauncherError if no master has recorded it */
export async function recordDeploy(launchers: Launchers, input: OfRelease): Promise<void> {
  const checkout = checkoutOf(input);
  const declared = [...repositoriesOf(checkout), undefined].map((repository) => ({
    ...originOf(checkout, repository),
    names: [...checkout.tasks].flatMap(([name, own]) => (own?.folder === repository?.folder ? name : [])),
  }));
  const answers = await launchers.each({ waits: false }, "record-deploy", {
    by: signatureOf(input),
    declared,
  });
  const beginnings = new Set(answers.flatMap(({ result }) => result ?? []));
  if (beginnings.size === 0) throw answers[0]?.error ?? new Error("the cluster has no master");
  if (beginnings.size === 1) return;
  const histories = (await launchers.each({ waits: false }, "releases", {})).flatMap(
    ({ result }) => result ?? [],
  );
  await launchers.each({ waits: false }, "add-releases", { history: mergedHistory(histories) });
}

const hasCommits = (input: OfRelease): boolean => repositoriesOf(checkoutOf(input)).length > 0;

const checkedKey = ({ stack }: OfRelease, name: string): string => `checked ${stack} ${name}`;

async function askLive(launchers: Launchers, names: readonly string[]): Promise<LiveCommits[]> {
  return (await launchers.each({ waits: false }, "live-commits", { names })).flatMap(
    ({ result }) => result ?? [],
  );
}
