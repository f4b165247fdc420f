/** Removes the node from a host that leaves its cluster or is set up again. It fails if it cannot, so that no node is left behind unnoticed. */
import * as fs from "node:fs";
import * as path from "node:path";
import { FOLDER_UNIT, NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { progress } from "../../terminal/print";
import { type Machine, type Outcome, wasReplaced } from "../ssh/machine";
import { recordFile } from "../ssh/records";
import { SSH_COULD_NOT_CONNECT } from "../ssh/ssh-args";
import { connectOne } from "./connect";
import { report } from "./report";

/** The files that deploys have left in the user's home. */
const LEFT =
  ".cdktf-mesos-*.sh .cdktf-mesos/host .cdktf-mesos/host.* .cdktf-mesos/join.env .cdktf-mesos/firewall.nft";

/** Exit code for a node of another cluster. */
const FOREIGN = 90;

const IS_USED = `[ -e /etc/systemd/system/${FOLDER_UNIT} ] || sudo test -e /etc/cdktf-mesos/secrets/cluster || grep -qsx mesos-executor /proc/[0-9]*/comm`;

export async function cleanHost({ access, root, clusters }: ProvisionerInputs["clean-host"]): Promise<void> {
  const host = await connectOne(access);
  const { address, name } = host;
  const script = `${root}/bin/remove-node`;
  // A host that is not migrated has its own remove-node, which might take the owner's Docker and packages along. The input prevents that.
  const input = fs.readFileSync(path.join(__dirname, "../bin/correct-host"));
  const remove = `rm -rf ${LEFT}; rmdir .cdktf-mesos 2>/dev/null; if [ -x ${script} ]; then sudo bash -s && sudo ${script}; fi`;
  const outcome = await host.run(`${spareForeign(address, clusters)}; ${remove}`, {
    input,
    onLine: progress,
  });
  const { status, failure } = outcome;
  if (status === 0 || wasReplaced(host, outcome) || (await wasReinstalled(host, outcome, script))) {
    // It may come back with other keys.
    return fs.rmSync(recordFile(host.record), { force: true });
  }
  if (failure !== undefined) progress(failure.message);
  if (status === FOREIGN) {
    if (clusters.includes("UNKNOWN"))
      progress('If that was the name of this cluster, see "A renamed cluster" in docs/own-hosts.md.');
    return progress("That cluster is not part of this stack, so the host stays as it is.");
  }
  if (status !== SSH_COULD_NOT_CONNECT)
    throw new Error(`Mesos could not be removed from ${address}, see above; run this again`);
  if (host.isGone) return progress(`${address} does not come back, so Mesos is not removed from it`);
  report({ missesHost: true });
  throw new Error(
    [
      `Mesos was not removed from ${address}. Run this again once the host can be reached.`,
      `If it does not come back, add it to 'gone' of the cluster, and run this again. In cdktf.json, that is a key of "hosts":`,
      `  "gone": ["${name}"]`,
      `If it has only moved to another address, keep its name: { "name": "${name}", "host": "NEW_ADDRESS" }`,
    ].join("\n"),
  );
}

/** A sh command that exits if the node is another cluster's: a project may have taken the host since, or had it when the setup was refused. */
function spareForeign(address: string, clusters: string): string {
  return (
    `found=$(grep -s ^CLUSTER_NAME= ${NODE_ENV_PATH} | cut -d \\" -f 2); [ -z "$found" ] || ` +
    `case ' ${clusters} ' in '  ' | *" $found "*) ;; *' UNKNOWN '*) ! { ${IS_USED}; } ;; *) false ;; esac || ` +
    `{ echo "${address} belongs to the cluster $found"; exit ${FOREIGN}; }`
  );
}

/** A host that was reinstalled has new keys, and no node. Nothing secret is sent to find that out. */
async function wasReinstalled(host: Machine, { failure }: Outcome, script: string): Promise<boolean> {
  if (failure?.kind !== "host-key" || failure.refusal.record !== host.record || failure.refusal.owner)
    return false;
  const { status } = await host.run(`test ! -e ${script}`, {
    knownHosts: { file: "/dev/null", isStrict: false },
  });
  if (status === 0) progress(`${host.address} was reinstalled: it has new host keys, and no Mesos`);
  return status === 0;
}
