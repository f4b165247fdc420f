/** Protects a live cluster on your own hosts from an apply with the wrong state or passwords. */
import { NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import type { Passwords, ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { progress } from "../../terminal/print";
import { type KeepStateResponse, isForced, renamedWarning } from "../state-copy/keep-state";
import { writeSecretFile } from "../state-copy/notes";
import { runKeepState, isGuarded, stateRefusal } from "./run-keep-state";
import { checkKeys } from "./host-keys";
import { machinesOf } from "./machines";
import { noteRefusal } from "./mark-copy";

/** Refuses masters that are in use, if the state is new; otherwise it warns of a changed name. A refused claim leaves no mark. */
export async function claimMasters(input: ProvisionerInputs["claim-masters"]): Promise<void> {
  const { access, cluster, isNew } = input;
  // The command cdktf-mesos has warned already.
  if (access.machines.length === 0 || (!isNew && isGuarded())) return;
  const all = machinesOf(access, { shares: true });
  await all.loadKeys();
  if (isNew) await checkKeys(all);
  for (const master of all.machines.slice(0, isNew ? undefined : 1)) {
    const request = { cluster, args: ["claim"], isQuiet: true, failsIfRefused: !isNew };
    const { status, response } = await runKeepState(master, all.scratch, request);
    if (!isNew && response?.kind === "foreign")
      progress(`warning: ${renamedWarning(master.address, response.cluster, cluster)}`);
    if (!isNew) return;
    if (response !== undefined && !(isForced() && response.kind === "stateless")) {
      // Terraform may have dropped the live cluster from the state by now, which must not replace the masters' copy.
      if (response.kind === "stateless") noteRefusal(access);
      throw stateRefusal(response, cluster);
    }
    if (status === 0 || response !== undefined) continue;
    // check-host explains what a blank host lacks, such as sudo
    const blank = await master.run(`test ! -e ${NODE_ENV_PATH}`, { failsIfRefused: true });
    if (blank.failure) progress(blank.failure.message);
    if (blank.status !== 0)
      throw new Error(
        `could not find out whether ${master.address} is in use; it must answer, and allow sudo without a password`,
      );
  }
}

/** Refuses other passwords. One master that agrees is enough, because `change-passwords` may have skipped another. */
export async function comparePasswords(input: ProvisionerInputs["compare-passwords"]): Promise<void> {
  const { access, cluster, passwords } = input;
  if (access.machines.length === 0 || process.env.CDKTF_MESOS_NEW_PASSWORDS === "true") return;
  const { machines, scratch, loadKeys } = machinesOf(access, { shares: true });
  await loadKeys();
  let differs = false;
  for (const master of machines) {
    const request = { cluster, args: ["compare"], data: passwords.hash };
    const { response } = await runKeepState(master, scratch, request);
    if (response?.kind === "same") return noteHash(passwords);
    differs ||= response?.kind === "passwords";
  }
  if (!differs) return;
  noteRefusal(access);
  throw stateRefusal({ kind: "passwords" }, cluster);
}

/** Gives the masters the cluster's secret. The command cdktf-mesos passes it on to one that is down now. */
export async function storeSecretOnMasters(input: ProvisionerInputs["keep-secret"]): Promise<void> {
  const { access, cluster, passwords, secret: data } = input;
  if (access.machines.length === 0) return;
  const { machines, scratch, loadKeys } = machinesOf(access, { shares: true });
  await loadKeys();
  const responses: (KeepStateResponse["kind"] | undefined)[] = [];
  for (const master of machines) {
    const request = { cluster, args: ["keep_secret"], data };
    const { response, failure } = await runKeepState(master, scratch, request);
    if (failure) progress(failure.message);
    responses.push(response?.kind);
  }
  if (responses.includes("kept")) return noteHash(passwords);
  // Nodes keep their name if 'clusterName' changes. Such a cluster gets no copies, but can be deployed.
  if (responses.includes("renamed")) return;
  throw responses.includes("passwords")
    ? stateRefusal({ kind: "passwords" }, cluster)
    : new Error("no master could store the cluster's secret");
}

function noteHash({ hash, hashFile }: Passwords): void {
  if (hashFile !== undefined) writeSecretFile(hashFile, hash);
}
