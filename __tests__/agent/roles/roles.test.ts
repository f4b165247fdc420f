import { renewCredentials, ROLES_FOLDER } from "../../../machines/agent/roles/renew-credentials";
import { fetchSecrets } from "../../../machines/launcher/commands/fetch-secrets";
import type { Variable } from "../../../machines/runtime/model/definition";
import { oneOffId } from "../../../machines/runtime/model/one-off";
import { ROLE_LABEL } from "../../../machines/launcher/roles/definition";
import type { Web } from "../../../machines/runtime/system/ports";
import { TestHost } from "../../launcher/support/test-host";
import { FedCluster } from "../feed/fed-cluster";
import { MASTERS, type ProtectedAgent } from "../protection/protected-agent";
import { ReportingAgent } from "../reports/reporting-agent";

const ARN = "arn:aws:iam::123456789012:role/team/web+1";
const ROLE = { container_spec: { role: ARN } };
const DENIED = "<Error><Code>AccessDenied</Code><Message>not authorized</Message></Error>";
const KEY = "secret/of+the+task";
/** A thirtieth of the real life, so that less time must pass. */
const LIFE_SEC = 120;

let cluster: FedCluster;
let own: ProtectedAgent, other: ProtectedAgent;
let stsError: string | undefined;
let assumed: string[];

/** The metadata service, and an STS that checks signatures. */
const aws: Web = async (request) => {
  const checked = await new ReportingAgent().web(request);
  if (!checked.ok || request.url !== "https://sts.eu-west-1.amazonaws.com/") return checked;
  if (stsError !== undefined) return { ok: false, text: stsError };
  const query = new URLSearchParams(request.body);
  assumed.push(`${query.get("RoleArn")} ${query.get("RoleSessionName")}`);
  const Expiration = new Date((cluster.clock.now() + LIFE_SEC) * 1000).toISOString();
  const fields = Object.entries({ AccessKeyId: "ASIA", SecretAccessKey: KEY, SessionToken: "t", Expiration });
  return { ok: true, text: fields.map(([name, value]) => `<${name}>${value}</${name}>`).join("\n") };
};

beforeEach(() => {
  [cluster, stsError, assumed] = [new FedCluster(), undefined, []];
  [own, other] = cluster.agents as [ProtectedAgent, ProtectedAgent];
});

describe("the credentials of a role", () => {
  function restartAgent(agent: ProtectedAgent): void {
    cluster.kill(agent.address);
    renewCredentials(agent.machine(cluster.runtimeOf(agent.address)));
  }

  /** Does what `serve-role` does. */
  async function ask(agent: ProtectedAgent, name: string): Promise<void> {
    agent.files.makeFolder(`${ROLES_FOLDER}/${name}`, 0o700);
    agent.add(name);
    await cluster.clock.pass(0.4);
  }

  const addTask = () => cluster.add("web", own, { [ROLE_LABEL]: ARN });
  const read = (file: string, agent = own) => agent.files.read(`${ROLES_FOLDER}/${file}`);
  const secondsLeft = (name: string): number =>
    Date.parse(JSON.parse(read(`${name}/credentials`) ?? "{}").Expiration) / 1000 - cluster.clock.now();

  beforeEach(async () => {
    for (const [address, master] of cluster.masters) {
      master.web = aws;
      cluster.restart(address);
    }
    [own, other].forEach(restartAgent);
    await cluster.clock.pass(1);
  });

  it("reach a new container at once and encrypted, and go with it", async () => {
    const frames: Buffer[] = [];
    cluster.network.delaysOf = (_, frame) => (frames.push(frame), [0.001]);
    const task = addTask();
    await ask(own, task.id);

    expect(read(`${task.id}/credentials`)).toContain(KEY);
    expect([assumed, own.logged, Buffer.concat(frames).includes(KEY)]).toEqual([[`${ARN} web`], [], false]);
    cluster.remove(task);
    await cluster.clock.pass(6);
    expect(own.files.list(ROLES_FOLDER)).toEqual([]);
  });

  it("reach no other agent, and no task that has got the same address", async () => {
    const task = addTask();
    await ask(other, task.id);
    cluster.remove(task);
    const next = cluster.add("web", own);
    await ask(own, next.id);

    expect([next.address, assumed]).toEqual([task.address, []]);
    expect(read(`${task.id}/problem`, other)).toContain("no such task with a role on the agent 10.0.1.2");
    expect(read(`${next.id}/problem`)).toContain("no such task");
  });

  it("are renewed after a change of the leader and a restart of the agent's program", async () => {
    const { id } = addTask();
    await ask(own, id);
    cluster.kill(cluster.leader as string);
    cluster.leader = MASTERS[2];
    restartAgent(own);
    await cluster.clock.pass(LIFE_SEC + 10);

    expect(secondsLeft(id)).toBeGreaterThan((LIFE_SEC * 5) / 6);
    expect(assumed).toHaveLength(8);
  });

  it.each<[string, () => unknown, string]>([
    ["STS", () => (stsError = "no answer within 5s"), "can reach STS"],
    ["Mesos", () => (cluster.leader = undefined), "no leading Mesos master"],
    ["all launchers", () => MASTERS.forEach((one) => cluster.kill(one)), "no launcher answers"],
  ])("stay until they expire in an outage of %s, and return after it", async (_, fail, cause) => {
    const { id } = addTask();
    await ask(own, id);
    fail();
    await cluster.clock.pass(10);
    restartAgent(own);
    await cluster.clock.pass(LIFE_SEC - 15);
    expect(secondsLeft(id)).toBeGreaterThan(0);

    await cluster.clock.pass(25);
    expect([read(`${id}/credentials`), own.logged]).toEqual([undefined, [expect.stringContaining(cause)]]);

    [stsError, cluster.leader] = [undefined, MASTERS[1]];
    cluster.startAll();
    await cluster.clock.pass(20);
    expect(secondsLeft(id)).toBeGreaterThan(LIFE_SEC - 20);
  });

  it("come once IAM knows a new role", async () => {
    stsError = DENIED;
    const { id } = addTask();
    await ask(own, id);
    expect(read(`${id}/problem`)).toContain("AccessDenied");
    stsError = undefined;
    await cluster.clock.pass(1);
    expect(secondsLeft(id)).toBeGreaterThan(0);
  });

  it("reach a restore only on the agent of a backup job, and go with its process", async () => {
    const job = (name: string) => JSON.stringify({ resources: [{ name }], ...ROLE });
    for (const { files, paths } of cluster.masters.values()) {
      files.put(`${paths.jobs}/backup.json`, job("backups@1"));
      files.put(`${paths.jobs}/report.json`, job("format-7"));
    }
    for (const agent of [own, other]) {
      agent.files.put("/proc/7/status", "");
      for (const name of ["backup.7", "report.7"]) await ask(agent, name);
    }

    expect(assumed).toEqual([`${ARN} backup`]);
    expect(secondsLeft("backup.7")).toBeGreaterThan(0);
    own.files.remove("/proc/7");
    await cluster.clock.pass(6);
    expect(own.files.list(ROLES_FOLDER)).toEqual([]);
  });
});

describe("the start of a task with a role", () => {
  const IMAGE = { mesos: { image: { docker: { name: "web" } } } };
  const region = (value: string) => ["AWS_REGION", "AWS_DEFAULT_REGION"].map((name) => ({ name, value }));

  function prepare(container: object, variables: Variable[] = [], more = {}) {
    const host = Object.assign(new TestHost(), { web: aws });
    const command = { environment: { variables } };
    host.files.put(`${host.paths.tasks}/web.json`, JSON.stringify({ container, command, ...ROLE, ...more }));
    return host.run("fetch-secrets", fetchSecrets, ["web"]);
  }

  it.each<[string, object, Variable[], Variable[]]>([
    ["the cluster's region", IMAGE, [], region("eu-west-1")],
    ["its own region", IMAGE, region("us-east-2").slice(0, 1), region("us-east-2")],
    ["no region for a backup", {}, [], []],
  ])("adds only a label and %s", async (_, container, given, expected) => {
    expect(JSON.parse((await prepare(container, given)).stdout)).toEqual({
      container,
      ...ROLE,
      command: { environment: { variables: expected } },
      labels: { labels: [{ key: ROLE_LABEL, value: ARN }] },
    });
  });

  it("checks the role with the session name that its renewals will have", async () => {
    for (const value of [
      "api-1-20260101000000",
      oneOffId({ service: "api", isAlone: false }, "0123456789ab"),
    ])
      await prepare(IMAGE, [], { task_id: { value } });

    expect(assumed).toEqual([`${ARN} api`, `${ARN} api`]);
  });

  it("lets no label of the task choose another role", async () => {
    const labels = { labels: [{ key: ROLE_LABEL, value: `${ARN}-other` }] };
    const { stdout } = await prepare(IMAGE, [], { labels });

    expect(JSON.parse(stdout).labels.labels).toEqual([{ key: ROLE_LABEL, value: ARN }]);
  });

  it.each([
    [DENIED, "AccessDenied, not authorized; a new role may take a minute"],
    ["<Code>SignatureDoesNotMatch</Code><Message>wrong\ntoken</Message>", "SignatureDoesNotMatch, wrong\n"],
  ])("fails with the cause: %#", async (error, cause) => {
    stsError = error;
    const { code, stdout, stderr } = await prepare(IMAGE);

    expect([code, stdout]).toEqual([1, ""]);
    expect(stderr).toContain(`cannot assume the role ${ARN}: ${cause}`);
    expect(stderr).not.toContain("token");
  });
});
