import type { LabMachine } from "../../../simulation/lab/machine";
import type { Drill } from "../harness";
import { recovery } from "./drill";
import { changePasswords, mesosAnswers } from "./new-secrets";
import { type LabCluster, mustSucceed } from "../lab-cluster";

/** Changes the cluster secret of a running cluster. */
export const NEW_PASSWORDS: Drill<LabCluster> = recovery(
  "new-passwords",
  "all passwords of the cluster are changed: the old ones are refused, and the services start again",
  async (cluster) => {
    const old = await mustSucceed(cluster.masters[0] as LabMachine, "cat", "/etc/cdktf-mesos/secrets/curl");
    await changePasswords(cluster);
    await mesosAnswers(cluster, "401", old);
  },
);
