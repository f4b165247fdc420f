/** Let's Encrypt issues 5 certificates a week for a name. So those of a master that goes are saved on this computer. They contain no key. */
import * as os from "node:os";
import * as path from "node:path";
import { NODE_JS } from "../../../lib/contracts/file-paths";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { textOrEmpty } from "../../../lib/contracts/text-file";
import { progress } from "../../terminal/print";
import { outputOf, wasReplaced } from "../ssh/machine";
import { SSH_COULD_NOT_CONNECT } from "../ssh/ssh-args";
import { writePrivately } from "../state-copy/notes";
import { connectOne } from "./connect";

/** A machine that does not answer stops nothing: on AWS it is lost, and a host of your own fails when its node is removed. */
export async function removeRouter(input: ProvisionerInputs["remove-router"]): Promise<void> {
  const { access, cluster, root, isOnAws } = input;
  const machine = await connectOne(access);
  if (machine.isGone) return;
  const script = `${root}/bin/remove-router`;
  const outcome = await machine.run(`if [ -x ${script} ]; then sudo ${script}; fi`, {
    failsIfRefused: isOnAws,
  });
  if (outcome.stdout.trim() !== "") save(cluster, outcome.stdout);
  if (wasReplaced(machine, outcome)) return;
  if (outcome.status !== SSH_COULD_NOT_CONNECT) return void outputOf(outcome, "the removal of the router");
  progress(`${outcome.failure?.message}\n${machine.address} does not answer, so its router is not removed`);
}

/** Gives a new master the certificates of an earlier cluster. */
export async function restoreCertificates(input: ProvisionerInputs["restore-certificates"]): Promise<void> {
  const { access, cluster, root } = input;
  const saved = textOrEmpty(fileOf(cluster));
  if (saved === "") return;
  const machine = await connectOne(access);
  const command = `sudo ${NODE_JS} ${root}/lib/certificates.js restore`;
  const outcome = await machine.run(command, { input: saved, onLine: progress });
  if (!wasReplaced(machine, outcome)) outputOf(outcome, "the restore of the certificates");
}

function fileOf(cluster: string): string {
  return path.join(os.homedir(), ".cdktf-mesos/certificates", cluster);
}

/** Keeps the newest line for each name and key. A line has five fields: those two come first, and its time is the fourth. */
function save(cluster: string, added: string): void {
  const lines = `${textOrEmpty(fileOf(cluster))}\n${added}`
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .filter((fields) => fields.length === 5)
    .sort((one, other) => Number(one[3]) - Number(other[3]));
  const newest = new Map(lines.map((fields) => [fields.slice(0, 2).join(" "), `${fields.join(" ")}\n`]));
  writePrivately(fileOf(cluster), [...newest.values()].sort().join(""));
  progress(
    `The certificates of the routes are saved in ${fileOf(cluster)}, for the next cluster of this name.`,
  );
}
