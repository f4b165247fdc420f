import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { LabMachine } from "../../../simulation/lab/machine";
import { within } from "../../../simulation/lab/within";
import type { Drill } from "../harness";
import { bash, type LabCluster, mustSucceed, runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { recovery } from "./drill";
import { changePasswords, mesosAnswers } from "./new-secrets";
import { killProcess } from "./recoveries";

const PEM = "/etc/cdktf-mesos/secrets/tls.pem";
const CAPTURE = readFileSync(path.join(__dirname, "capture.pl"), "utf8");
const PACKETS = "/var/tmp/packets";

/** Prints the operator's login as a request has it, after asking a master with it. */
const LOG_IN = `
curl --silent --fail --output /dev/null --config /etc/cdktf-mesos/secrets/curl "$1:5050/health"
printf %s "$(sed -n 's/^user = "\\(.*\\)"$/\\1/p' /etc/cdktf-mesos/secrets/curl)" | base64 --wrap=0`;

/** With the defaults of AWS. */
export const ENCRYPTED: Drill<LabCluster> = {
  name: "encrypted",
  title: "a task gets its secret, and the packets of the agents show neither that nor a password of Mesos",
  play: async (cluster) => {
    expect(await overheard(cluster)).toEqual([]);
    await requiresCertificates(cluster);
  },
};

/** This also proves that the capture can see what `ENCRYPTED` looks for. */
export const TLS_OFF: Drill<LabCluster> = recovery(
  "tls-off",
  "TLS is switched off in Mesos: the services start again, and the packets show secrets and passwords",
  async (cluster) => {
    await switchTls(cluster, false);
    expect(await overheard(cluster)).toEqual(["secret", "password"]);
  },
  { lasting: true },
);

/** Turns on TLS in a running cluster. Later drills run with TLS too. */
export const TLS: Drill<LabCluster> = recovery(
  "tls",
  "TLS is switched on in Mesos: clients without a certificate of the cluster are refused, and the services start again",
  async (cluster) => {
    await switchTls(cluster, true);
    await requiresCertificates(cluster);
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

function switchTls(cluster: LabCluster, isOn: boolean): Promise<void> {
  cluster.deployEnv = { ...cluster.deployEnv, CDKTF_MESOS_TLS: String(isOn) };
  return changePasswords(cluster, "--keep-secret");
}

async function requiresCertificates(cluster: LabCluster): Promise<void> {
  await mesosAnswers(cluster, "000", 'proto-default = "http"');
  await mesosAnswers(cluster, "000", `proto-default = "https"\ncacert = "${PEM}"`);
  await mesosAnswers(cluster, "401", `proto-default = "https"\ncacert = "${PEM}"\ncert = "${PEM}"`);
}

/** Captures the packets of all agents while a task gets a secret and an agent logs in to a master. Returns which of the two they show. */
async function overheard(cluster: LabCluster): Promise<string[]> {
  const { agents, masters } = cluster;
  const onAgents = <T>(act: (agent: LabMachine) => Promise<T>) => Promise.all(agents.map(act));
  const shows = async (...texts: string[]) => {
    const found = await onAgents((agent) => bash(agent, `grep -qF "$1" ${PACKETS}`, texts.join("\n")));
    return found.some(({ code }) => code === 0);
  };
  const secret = randomBytes(24).toString("hex");
  try {
    await onAgents(startCapture);
    await runWithSecret(cluster, secret);
    const login = await runScript(agents[0] as LabMachine, LOG_IN, masters[0]?.address ?? "");
    await onAgents((agent) => mustSucceed(agent, "systemctl", "stop", "capture"));
    // The real Mesos sends the bytes of a secret, and the simulated one JSON.
    const hasSecret = await shows(secret, Buffer.from(secret).toString("base64"));
    return [...(hasSecret ? ["secret"] : []), ...((await shows(login)) ? ["password"] : [])];
  } finally {
    await onAgents((agent) => bash(agent, `systemctl stop capture; rm -f ${PACKETS}`));
  }
}

async function startCapture(agent: LabMachine): Promise<void> {
  const start = `printf %s "$1" >/run/capture.pl && systemd-run --unit=capture --property=StandardOutput=truncate:${PACKETS} perl /run/capture.pl`;
  await runScript(agent, start, CAPTURE);
  await within(20, "the capture", () => mustSucceed(agent, "grep", "-q", "^ready", PACKETS));
}

/** The task prints its secret in upper case, because its output crosses the network too. */
async function runWithSecret(cluster: LabCluster, secret: string): Promise<void> {
  const command = ["weaveworksdemos/payment:0.4.3", "--", "bash", "-c", 'echo "${SECRET^^}"'];
  const env = { ...cluster.deployEnv, SECRET: secret };
  const run = await cluster.project?.cdktfMesos(["run", "--env", "SECRET", ...command], { env });
  requireText("the output of the task", run?.output ?? "", new RegExp(secret.toUpperCase()));
}
