import type { LabMachine } from "../../../tools/simulation/lab/machine";
import type { LabCluster } from "../lab-cluster";
import type { Drill } from "../harness";
import { recovery } from "./drill";
import { changePasswords, mesosAnswers } from "./new-secrets";
import { killProcess } from "./recoveries";

const PEM = "/etc/cdktf-mesos/secrets/tls.pem";

/** Turns on TLS in a running cluster. Later drills run with TLS too. */
export const TLS: Drill<LabCluster> = recovery(
  "tls",
  "TLS is switched on in Mesos: clients without a certificate of the cluster are refused, and the services start again",
  async (cluster) => {
    cluster.deployEnv = { ...cluster.deployEnv, CDKTF_MESOS_TLS: "true" };
    await changePasswords(cluster, "--keep-secret");
    await mesosAnswers(cluster, "000", 'proto-default = "http"');
    await mesosAnswers(cluster, "000", `proto-default = "https"\ncacert = "${PEM}"`);
    await mesosAnswers(cluster, "401", `proto-default = "https"\ncacert = "${PEM}"\ncert = "${PEM}"`);
  },
  { lasting: true },
);

/** Only with TLS do executors reach their agent through a socket of systemd, so this case differs from the one without TLS. */
export const TLS_AGENT_KILLED: Drill<LabCluster> = recovery(
  "tls-agent-killed",
  "the process of mesos-agent is killed on an agent with TLS, and its tasks keep running",
  ({ agents: [agent] }) => killProcess(agent as LabMachine, "mesos-agent"),
  { after: ["tls"], tasksGoOn: true },
);
