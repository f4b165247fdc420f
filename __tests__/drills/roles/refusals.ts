/** Drills in which others get nothing. All requests come from the lab's machines, and stay in its network. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { iamArn } from "../../../simulation/aws/provider/aws/naming";
import type { LabMachine } from "../../../simulation/lab";
import type { Credentials } from "../../../machines/runtime/aws/signature";
import { REGION, type Session } from "../../../simulation/lab/iam";
import { METADATA_ADDRESS } from "../../../simulation/lab/metadata-service";
import { asTask, mustSucceed, runScript } from "../lab-cluster";
import { CLIENTS } from "./declared";
import { untilExpired, writesTo } from "./renewals";
import { command, ENDPOINT, type RoleStack } from "./role-stack";

const METADATA = `http://${METADATA_ADDRESS}/latest`;

const OWN_CREDENTIALS = `
token=$(curl -sf -X PUT -H 'x-aws-ec2-metadata-token-ttl-seconds: 60' ${METADATA}/api/token)
get() { curl -sf -H "x-aws-ec2-metadata-token: $token" "${METADATA}/meta-data/iam/security-credentials/$1"; }
get "$(get)"`;

/** Prints a variable of the client that writes to a bucket. */
const CLIENT_VARIABLE = `sed -zn "s/^$2=//p" "/proc/$(pgrep --newest --full "^[^ ]+ client[.].. $1$")/environ" | tr -d '\\0'`;

/** Scripts that print places of a machine where no credential may be. */
const PLACES = {
  journal: "journalctl --no-pager --all --output=export",
  arguments: "ps -e -ww -o args",
  "Mesos' API": `for port in 5050 5051; do curl -sf --location-trusted --config /etc/cdktf-mesos/secrets/curl "$1:$port/state"; done | grep javascript`,
  files: `grep -rhaoEs '[0-9a-zA-Z_-]{24,}' --exclude-dir={journal,store,provisioner} \\
    /etc/cdktf-mesos /opt/cdktf-mesos /var/log /var/lib/{mesos,cdktf-mesos*} /tmp | sort -u`,
};

/** Without these refusals, the other drills would prove nothing. */
export async function endpointRefuses(stack: RoleStack): Promise<void> {
  const master = stack.cluster.masters[0] as LabMachine;
  const list = (bucket: string, used: Credentials) => signed(master, used, "s3", `${ENDPOINT}/${bucket}`);
  const sessionAt = (index: number) => writesTo(stack, "python").at(index)?.session as Session;
  await untilExpired(sessionAt(0));
  const { credentials } = sessionAt(-1);
  expect(await list("python", credentials)).toContain("<ListBucketResult>");
  expect(await list("python", sessionAt(0).credentials)).toContain("ExpiredToken");
  expect(await list("python", { ...credentials, SecretAccessKey: "wrong" })).toContain(
    "SignatureDoesNotMatch",
  );
  expect(await list("python", { ...credentials, Token: "wrong" })).toContain("InvalidClientTokenId");
  expect(await list("javascript", credentials)).toContain("AccessDenied");
  expect(await mustSucceed(master, "curl", "-s", `${ENDPOINT}/python`)).toContain("InvalidClientTokenId");
  const forged = { ...(await ownCredentials(master)), SecretAccessKey: "wrong" };
  expect(await assume(master, forged, "python")).toContain("SignatureDoesNotMatch");
  expect(await assume(master, sessionAt(0).credentials, "python")).toContain("ExpiredToken");
}

export async function onlyMastersAssume(stack: RoleStack): Promise<void> {
  const master = stack.cluster.masters[0] as LabMachine;
  const agent = stack.cluster.agents[0] as LabMachine;
  const { credentials: ofTask } = writesTo(stack, "javascript").at(-1)?.session as Session;
  for (const role of ["backups", "python"]) {
    expect(await assume(master, await ownCredentials(master), role)).toContain("<SessionToken>");
    expect(await assume(agent, await ownCredentials(agent), role)).toContain("AccessDenied");
    expect(await assume(agent, ofTask, role)).toContain("AccessDenied");
  }
}

/** The neighbour is root, and shares its network with a task that has a role. */
export async function neighbourGetsNothing(stack: RoleStack): Promise<void> {
  const output = await command(stack, "exec neighbour -- python3 client.py javascript neighbour", 1);
  expect(output).toContain("Unable to locate credentials");

  const { machine, id } = await stack.cluster.taskOf("neighbour");
  const url = await runScript(machine, CLIENT_VARIABLE, "javascript", "AWS_CONTAINER_CREDENTIALS_FULL_URI");
  const ask = (token: string) => statusCommand("--header", `Authorization: ${token}`, url);
  expect(await mustSucceed(machine, ...ask(await tokenOf(machine, "javascript")))).toBe("200");
  const ofOther = await tokenOf((await stack.cluster.taskOf(CLIENTS.python)).machine, "python");
  // Protection drops the neighbour's connection. Without it, a task could ask as its machine does.
  expect((await asTask(machine, id, ...ask(""))).stdout).toBe("000");
  for (const token of ["", ofOther]) expect(await mustSucceed(machine, ...ask(token))).toBe("403");

  const search =
    "ls -d /proc/self/root/app /proc/*/root/run/cdktf-mesos-roles/*; grep -ls AWS_CONTAINER_ /proc/*/environ; true";
  const found = await stack.project.cdktfMesos([
    "exec",
    "neighbour",
    "--",
    "bash",
    "-c",
    `exec 2>&-; ${search}`,
  ]);
  expect(found.output.trim()).toBe("/proc/self/root/app");
}

export async function metadataIsClosed({ cluster }: RoleStack): Promise<void> {
  for (const { machine, id } of await cluster.tasks()) {
    const status = async (url: string) => (await asTask(machine, id, ...statusCommand(url))).stdout;
    expect(await mustSucceed(machine, ...statusCommand(METADATA))).toBe("401");
    expect([id, await status(ENDPOINT), await status(METADATA)]).toEqual([id, "403", "000"]);
  }
}

export async function nothingLeaks({ cluster, iam, project, outputs }: RoleStack): Promise<void> {
  const texts: Record<string, string> = {
    state: JSON.stringify(project.state("mesos")),
    configuration: readFileSync(join(project.project, "cdktf.out/stacks/mesos/cdk.tf.json"), "utf8"),
    outputs: outputs.join("\n"),
  };
  expect(texts.state).toContain(iamArn("role/javascript"));
  for (const machine of cluster.all)
    for (const [place, script] of Object.entries(PLACES))
      texts[`${place} of ${machine.address}`] = await runScript(machine, script, machine.address);
  const { machine: agent } = await cluster.taskOf(CLIENTS.python);
  // They belong here, which shows that the search finds them.
  texts.tmpfs = await runScript(agent, "grep -rh '' /run/cdktf-mesos-roles");

  const secrets = iam.sessions.flatMap(({ credentials }) => [credentials.SecretAccessKey, credentials.Token]);
  for (const bucket of Object.keys(CLIENTS)) secrets.push(await tokenOf(agent, bucket));
  // Their beginnings have no character that JSON or a URL would escape.
  const pattern = new RegExp(secrets.map((secret) => secret.slice(0, 24)).join("|"));
  expect(Object.keys(texts).filter((place) => pattern.test(String(texts[place])))).toEqual(["tmpfs"]);
}

/** The token with which a client asks for its credentials. */
async function tokenOf(agent: LabMachine, bucket: string): Promise<string> {
  const token = await runScript(agent, CLIENT_VARIABLE, bucket, "AWS_CONTAINER_AUTHORIZATION_TOKEN");
  expect(token).toMatch(/^[\w-]{24}/);
  return token;
}

/** A command that prints the HTTP status of an answer, or 000 without one. */
function statusCommand(...args: string[]): string[] {
  return ["curl", "-s", "--connect-timeout", "3", "-o", "/dev/null", "-w", "%{http_code}", ...args];
}

async function ownCredentials(machine: LabMachine): Promise<Credentials> {
  return JSON.parse(await runScript(machine, OWN_CREDENTIALS)) as Credentials;
}

function assume(machine: LabMachine, credentials: Credentials, role: string): Promise<string> {
  const form = `Action=AssumeRole&Version=2011-06-15&RoleSessionName=drill&RoleArn=${iamArn(`role/${role}`)}`;
  return signed(machine, credentials, "sts", "--data", form, `https://sts.${REGION}.amazonaws.com/`);
}

/** Sends a request that curl signs, and returns the answer. */
function signed(
  machine: LabMachine,
  { AccessKeyId, SecretAccessKey, Token }: Credentials,
  service: string,
  ...args: string[]
): Promise<string> {
  const login = ["--user", `${AccessKeyId}:${SecretAccessKey}`, "--header", `x-amz-security-token: ${Token}`];
  return mustSucceed(
    machine,
    "curl",
    "-sS",
    "--aws-sigv4",
    `aws:amz:${REGION}:${service}`,
    ...login,
    ...args,
  );
}
