/** The guards of an apply, and the manifest that the masters get once those have passed. */
import * as fs from "node:fs";
import { recordedPolicy } from "../../../../lib/contracts/copy-policy";
import {
  getsOtherVolume,
  isMovable,
  mountMoves,
  moveText,
  dataFolderName,
  RECORD_KEY,
  recordedServices,
} from "../../../../lib/contracts/data-losses";
import type { DeployProvisionerInputs, OfRecord } from "../../../../lib/contracts/deploy-provisioners";
import { sha256 } from "../../../../lib/contracts/hash";
import { asWord, type Manifest } from "../../../../lib/contracts/manifest-format";
import type { Owner } from "../../../../lib/contracts/owner";
import {
  type QueryAll,
  type DataRecords,
  evaluateData,
  nextManifest,
  refuseDataLoss,
  withManifests,
} from "../../data-guard";
import type { LauncherError } from "../../launcher/session";
import { oldFormats } from "../../old-formats";
import { declaredOf } from "../machines";
import { noteRefusal } from "../mark-copy";
import { pullState } from "../pull-state";
import { report } from "../report";
import { oncePerRun, runKind } from "../terraform-run";
import { type Connection, withLaunchers } from "./connection";
import type { Launchers } from "./launchers";
import { requireNewerCommit } from "./release";

type Check = DeployProvisionerInputs["check-manifest"];
type Records = DataRecords & Pick<Manifest, "copies">;

/** Our commands check their plan, but may have missed the masters. So the provisioner before the tasks checks again; no other does. */
export async function checkManifest(input: Check): Promise<void> {
  const { access, root, owner } = input;
  const isCreation = owner !== undefined;
  if (!isCreation && runKind() !== "plain") return;
  if (access === undefined || root === undefined)
    return void (await oncePerRun(`data-${input.record?.name}`, () => check(input).then(() => true)));
  let checked: ReturnType<typeof check> | undefined;
  const work = async ({ launchers }: Connection) => {
    const stored = await (checked = check(input, launchers.results));
    if (owner && stored) await storeManifest(launchers, owner, stored, input.only);
  };
  try {
    await withLaunchers({ access, root }, work, { isPassive: !isCreation, failsIfRefused: true }).catch(
      (error: unknown) => {
        if (isCreation) throw error;
        // Later provisioners explain a login that fails.
        return checked ?? check(input);
      },
    );
  } catch (error) {
    noteRefusal(declaredOf(access));
    throw error;
  }
}

/** @returns the records of the state, if the program changes them */
async function check(
  { stack, project, sources, record, deployedHash, only, owner }: Check,
  query: QueryAll = async () => [],
): Promise<Records | undefined> {
  const warn = (text: string): void => report({ text: `WARNING: ${text}` });
  if (sources !== undefined) (await requireNewerCommit(query, { stack, sources })).forEach(warn);
  if (record === undefined || record.hash === deployedHash) return undefined;
  const [stored, isChecked] = [await storedRecords(record), runKind() === "command"];
  const recorded = new Set(stored.before.map(({ task }) => task));
  const isDeployed = (task: string) => (only?.includes(task) ?? true) && !(isChecked && recorded.has(task));
  if (!stored.after.some(({ task }) => isDeployed(task))) return stored;
  const records = await withManifests(stored, { stack: asWord(stack), project }, query, isDeployed);
  const { losses, versions } = evaluateData(records, isDeployed);
  // `move-data` applies a plan with these losses once it has copied the data.
  const left = losses.filter((loss) => !isChecked || !(isMovable(loss) || getsOtherVolume(loss)));
  const warnings = refuseDataLoss(left, versions);
  if (isChecked || owner === undefined) return stored;
  const moves = mountMoves(records.before, records.after).map(
    (move) => `${dataFolderName(move.is)} ${moveText(move)}`,
  );
  [...warnings, ...moves].forEach(warn);
  return stored;
}

async function storeManifest(
  launchers: Launchers,
  owner: Owner,
  { earlier, before, after, copies }: Records,
  only: Check["only"],
): Promise<void> {
  // An environment uses production's launcher, which may be too old for manifests. The state then decides alone.
  const responses = await launchers
    .all("manifests", {})
    .catch((error: LauncherError) => (error.code === "bad-request" ? undefined : Promise.reject(error)));
  if (responses === undefined) return;
  const entries = [...earlier, ...before, ...after.filter(({ task }) => only?.includes(task) ?? true)];
  await launchers.all("store-manifest", {
    manifest: { ...nextManifest(responses.flat(), owner, entries), copies },
  });
}

async function storedRecords(record: OfRecord["record"]): Promise<Records> {
  const [all, declared] = [await pullState(), declaredInput(record)];
  const address = `terraform_data.${record.name}`;
  const own = all.find((one) => one.address === address) ?? { address };
  return {
    before: recordedServices(own.input),
    after: recordedServices(declared),
    copies: recordedPolicy(declared),
    earlier: oldFormats().formerServices(own, all),
  };
}

function declaredInput({ name, hash }: OfRecord["record"]): unknown {
  const { resource } = JSON.parse(fs.readFileSync("cdk.tf.json", "utf8")) as {
    resource?: { terraform_data?: Record<string, { input?: Record<string, string> } | undefined> };
  };
  const input = resource?.terraform_data?.[name]?.input;
  if (sha256(input?.[RECORD_KEY] ?? "") === hash) return input;
  throw new Error("another synth has changed the stack since this plan was made; plan again, and apply that");
}
