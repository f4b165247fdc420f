import * as fs from "node:fs";
import * as path from "node:path";
import { AUTHORITY_KEY, NODE_SECRETS } from "../../../../lib/machine/setup/machine-secrets";
import { NodeSandbox } from "../../../rootfs/node-sandbox";
import { agentFlags, commandLine, FlagValues, masterFlags, writeSecrets } from "./machines/cluster";
import { programsFolder } from "./machines/prepare";
import { TestLab } from "./machines/test-lab";
import { comesTrue, TestMachine, TestProgram } from "./machines/test-machine";

const ROOTFS = path.join(__dirname, "../../../../machines/rootfs");
const SECRETS = "/etc/cdktf-mesos/secrets";
const UNITS = path.join(ROOTFS, "agent/etc/systemd/system");
const STRANGER = "/etc/test/stranger.pem";

type Env = Readonly<Record<string, string | undefined>>;

let lab: TestLab;
let master: TestMachine;
let agent: TestMachine;
/** What our machines tell Mesos. */
let env: Env;
const started: TestProgram[] = [];

/** Writes what join-node makes on a machine of a cluster, whose passwords are all the same. */
async function join(machine: TestMachine, role: "master" | "agent", authority = "1"): Promise<Env> {
  const sandbox = new NodeSandbox(role);
  sandbox.settings({ NODE_ADDRESS: machine.address, MASTERS: master.address });
  for (const script of ["install-node", "follow-lock"]) sandbox.program(`opt/cdktf-mesos/bin/${script}`, "");
  const handed = NODE_SECRETS.filter(({ roles }) => roles.includes(role)).map(({ name }) => [name, "0"]);
  const lines = [...handed, [AUTHORITY_KEY.name, authority]].map(
    ([name, digit = ""]) => `${name}="${digit.repeat(64)}"\n`,
  );
  await sandbox.node("join-node", sandbox.write("join.env", lines.join("")));
  const files = Object.keys(sandbox.snapshot("etc/cdktf-mesos/secrets"));
  const texts = files.map((file) => [file, sandbox.machineWords(sandbox.read(file))] as const);
  sandbox.remove();
  const [, settings = ""] = texts.find(([file]) => file.endsWith("tls.env")) ?? [];
  const [, pem = ""] = texts.find(([file]) => file.endsWith("tls.pem")) ?? [];
  if (authority === "1") {
    for (const [file, text] of texts) await machine.write(`/${file}`, text);
  } else await machine.write(STRANGER, pem);
  return Object.fromEntries(settings.split("\n").flatMap((line) => (line ? [line.split("=")] : [])));
}

function start(machine: TestMachine, program: string, flags: FlagValues, changes: Env = {}): TestProgram {
  const one = machine.start(program, commandLine(flags), { ...env, ...changes });
  started.push(one);
  return one;
}

async function startMaster(changes: Env = {}): Promise<TestProgram> {
  const credentials = `file://${SECRETS}/credentials.json`;
  const program = start(
    master,
    "mesos-master",
    { ...masterFlags(master), zk: undefined, credentials },
    changes,
  );
  await program.says("Starting Mesos master");
  return program;
}

/** The value of a setting in the agent's socket unit. */
function socketUnit(key: string): string {
  const unit = fs.readFileSync(path.join(UNITS, "mesos-agent.socket"), "utf8");
  return new RegExp(`^${key}=(.*)$`, "m").exec(unit)?.[1] ?? "";
}

/** Starts an agent on the machine's own network, and passes it the socket of our unit as systemd does. */
async function startAgent(changes: Env = {}): Promise<TestProgram> {
  const flags = commandLine({
    ...agentFlags(agent, [master]),
    master: `${master.address}:5050`,
    credential: `file://${SECRETS}/agent-credential.json`,
    http_credentials: `file://${SECRETS}/http-credentials.json`,
    executor_registration_timeout: "3secs",
  });
  const variables = Object.entries({ ...env, ...changes }).filter(([, value]) => value !== undefined);
  const socket = socketUnit("ListenStream");
  const program = agent.start("systemd-socket-activate", [
    `--listen=${socket}`,
    `--fdname=${socketUnit("FileDescriptorName")}`,
    ...variables.map(([name, value]) => `--setenv=${name}=${value}`),
    "mesos-agent",
    ...flags,
  ]);
  started.push(program);
  await program.says("Listening on");
  // the first connection starts it
  await agent.shell(`curl -s -m 1 --unix-socket ${socket} http://agent/`);
  return program;
}

/** What curl gets of a master: a status, or 0 where they do not come to speak. */
const status = async (from: TestMachine, options: string, url = `${master.address}:5050/health`) =>
  Number(await from.shell(`curl -s -o /dev/null -m 5 -w '%{http_code}' ${options} ${url}`));
const AS_NODES = `--config ${SECRETS}/curl`;

/** Runs functions of our scripts on a machine, after their libraries. */
const ours = (from: TestMachine, libraries: readonly string[], text: string) =>
  from.shell([...libraries.map((name) => `source ${path.join(ROOTFS, name)}`), text].join("; "));

const agents = async () =>
  Number(await master.shell(`curl -s ${AS_NODES} ${master.address}:5050/slaves | jq '.slaves | length'`));
const registers = () =>
  comesTrue(
    async () => (await agents()) === 1,
    () => "an agent that is registered",
  );

/** What mesos-execute says of a task that ends at once. */
async function runTask(): Promise<string> {
  const flags = commandLine({
    master: `${master.address}:5050`,
    name: "t",
    command: "true",
    resources: "cpus:0.1;mem:32",
    principal: "launcher",
    secret: `file://${SECRETS}/launcher-secret`,
  });
  return (await master.run("timeout", ["20", "mesos-execute", ...flags], env)).output;
}

const neverRegisters = async (changes: Env) => {
  await startMaster();
  await (await startAgent(changes)).says("Master disconnected");
  expect(await agents()).toBe(0);
};

const runsNoTask = async (changes: Env) => {
  await startMaster();
  await startAgent(changes);
  await registers();
  expect(await runTask()).toContain("Executor did not register within 3secs");
};

/** The socket that an agent makes itself speaks TLS, and executors do not. */
const executorsFail = async (changes: Env) => {
  await runsNoTask(changes);
  const logs = await agent.shell(
    "cat /var/lib/mesos/agent/slaves/*/frameworks/*/executors/*/runs/latest/stderr",
  );
  expect(logs).toContain("SUBSCRIBE failed: Connection reset by peer");
};

/** Every variable of ours, and what is different without it. */
const WITHOUT: Readonly<Record<string, (changes: Env) => Promise<void>>> = {
  ROOTFSPROCESS_SSL_ENABLED: async (changes) => {
    await startMaster(changes);
    expect(await status(agent, "")).toBe(200);
  },
  ROOTFSPROCESS_SSL_KEY_FILE: async (changes) => {
    await start(master, "mesos-master", { ...masterFlags(master), zk: undefined }, changes).says(
      "SSL requires key!",
    );
  },
  ROOTFSPROCESS_SSL_CERT_FILE: async (changes) => {
    await start(master, "mesos-master", { ...masterFlags(master), zk: undefined }, changes).says(
      "SSL requires certificate!",
    );
  },
  ROOTFSPROCESS_SSL_CA_FILE: neverRegisters,
  ROOTFSPROCESS_SSL_REQUIRE_CLIENT_CERT: async (changes) => {
    await startMaster(changes);
    expect(await status(agent, `--cacert ${SECRETS}/tls.pem`, `https://${master.address}:5050/health`)).toBe(
      200,
    );
  },
  ROOTFSPROCESS_SSL_VERIFY_IPADD: neverRegisters,
  // it looks up the name of each client, which takes time, and no other address may have its certificate
  ROOTFSPROCESS_SSL_HOSTNAME_VALIDATION_SCHEME: async (changes) => {
    await agent.write("/etc/test/master.pem", await master.shell(`cat ${SECRETS}/tls.pem`));
    const other = `${AS_NODES} --cert /etc/test/master.pem`;
    const program = await startMaster();
    expect(await status(agent, other)).toBe(200);
    await program.stop();
    await startMaster(changes);
    expect(await status(agent, other)).toBe(0);
  },
  ROOTFSPROCESS_SSL_CIPHERS: async (changes) => {
    await startMaster(changes);
    expect(await status(agent, AS_NODES)).toBe(0);
  },
  MESOS_HTTP_COMMAND_EXECUTOR: runsNoTask,
  MESOS_HTTP_EXECUTOR_DOMAIN_SOCKETS: runsNoTask,
  MESOS_DOMAIN_SOCKET_LOCATION: executorsFail,
};

describe("TLS between the parts of Mesos", () => {
  beforeAll(async () => {
    lab = await TestLab.open(programsFolder());
    [master, agent] = await Promise.all([lab.boot(), lab.boot()]);
    await writeSecrets(agent, [master]);
    await writeSecrets(master, [master]);
    await agent.shell("mkdir -p /etc/test/cni /opt/cni/bin");
    env = await join(master, "master");
    await join(agent, "agent");
    await join(agent, "agent", "2");
  });
  afterEach(async () => {
    await Promise.all(started.splice(0).map((program) => program.stop()));
    await agent.shell("rm -rf /var/lib/mesos /run/mesos");
  });
  afterAll(() => lab.close());

  it("lets a task run, and answers our scripts", async () => {
    await startMaster();
    await startAgent();
    await registers();
    expect(await runTask()).toContain("TASK_FINISHED");

    const at = `${master.address}:5050`;
    const node = ["common/opt/cdktf-mesos/lib/node.sh", "common/opt/cdktf-mesos/lib/services.sh"];
    const says = await ours(
      agent,
      node,
      `mesos_answers ${at} && mesos_refuses_strangers ${at} && mesos_get ${at}/state | jq -r .slaves[].hostname`,
    );
    expect(says).toBe(agent.address);
  });

  it("refuses clients without TLS, or without a certificate of the cluster", async () => {
    await startMaster();
    const url = `https://${master.address}:5050/health`;
    const ca = `--cacert ${SECRETS}/tls.pem`;

    expect(await status(agent, AS_NODES)).toBe(200);
    expect(await status(agent, "", `http://${master.address}:5050/health`)).toBe(0);
    expect(await status(agent, ca, url)).toBe(0);
    expect(await status(agent, `${ca} --cert ${STRANGER}`, url)).toBe(0);
    expect(await status(agent, `--insecure --cert ${STRANGER}`, url)).toBe(0);
  });

  it("trusts no master with a certificate of another authority", async () => {
    await master.write("/etc/test/stranger.pem", await agent.shell(`cat ${STRANGER}`));
    await startMaster({
      ROOTFSPROCESS_SSL_KEY_FILE: STRANGER,
      ROOTFSPROCESS_SSL_CERT_FILE: STRANGER,
    });
    await (await startAgent()).says("Master disconnected");

    expect(await status(agent, AS_NODES)).toBe(0);
    expect(await status(agent, `${AS_NODES} --insecure`)).toBe(200);
  });

  it("has a test for exactly the variables that we set", () => {
    expect(Object.keys(WITHOUT)).toEqual(Object.keys(env));
  });

  it.each(Object.keys(WITHOUT))("behaves differently without %s", async (name) => {
    await WITHOUT[name]?.({ [name]: undefined });
  });
});
