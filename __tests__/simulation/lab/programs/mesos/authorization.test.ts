import * as http from "node:http";
import type { AddressInfo } from "node:net";

import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { eventually } from "../../../../../simulation/aws/account/eventually";
import { type Acls, ACTIONS, readAcls, type Rule } from "../../../../../simulation/lab/programs/mesos/acls";
import { proveAgent } from "../../../../../simulation/lab/programs/mesos/agent-proof";
import { Leader } from "../../../../../simulation/lab/programs/mesos/master/leader";
import { registeredAgents } from "../../../../../simulation/lab/programs/mesos/master/registry";
import { masterServer } from "../../../../../simulation/lab/programs/mesos/master/master-server";
import { AGENT_PATHS, ToAgent } from "../../../../../simulation/lab/programs/mesos/messages";
import {
  type WireResponse,
  LineStream,
  post,
  postForLines,
} from "../../../../../simulation/lab/programs/wire/json-lines";
import { masterInfo } from "../../../../../simulation/lab/programs/zookeeper/master-info";
import type { Message } from "../../../../../simulation/mesos/cluster-event";
import { STREAM_HEADER } from "../../../../../simulation/mesos/http/response";
import { basicAuthorization } from "../../../../../simulation/mesos/http/basic-auth";
import { SCHEDULER_PATH } from "../../../../../simulation/mesos/http/scheduler-api";
import { parseResources } from "../../../../../simulation/mesos/resources";

const HOST = "127.0.0.1";
const RULES = readAcls(
  readFileSync(join(__dirname, "../../../../../machines/rootfs/common/etc/cdktf-mesos/acls.json"), "utf8"),
);
const PRINCIPALS = ["agent", "launcher", "operator"];
const CREDENTIALS = PRINCIPALS.map((principal) => ({ principal, secret: `${principal}-secret` }));

/** Each rule as `action principal`: one that names two stands for two. */
const ROWS = Object.keys(ACTIONS).flatMap((action) =>
  (RULES[action as keyof typeof ACTIONS] ?? []).flatMap(({ principals }) =>
    (principals?.values ?? []).map((principal) => `${action} ${principal}`),
  ),
);

/** Agents alone ask for these: `agent-flags.cluster.ts` leaves them out. */
const OF_AGENTS = ["view_executors operator", "access_sandboxes operator"];

async function until(condition: () => boolean): Promise<void> {
  expect(await eventually(condition, 20_000)).toBe(true);
}

function without(row: string): Acls {
  const [action = "", principal] = row.split(" ");
  const names = ({ principals }: Rule) => principals?.values?.includes(principal ?? "");
  const rules = RULES[action as keyof typeof ACTIONS] ?? [];
  return { ...RULES, [action]: rules.filter((rule) => !names(rule)) };
}

/** A master that leads, and what may be asked of it. */
class Cluster {
  private readonly streams: LineStream[] = [];

  private constructor(
    private readonly server: http.Server,
    private readonly port: number,
    public readonly leader: Leader,
  ) {}

  public static async start(acls: Acls): Promise<Cluster> {
    const info = masterInfo(HOST, 5050, HOST, randomUUID(), "1");
    const leader = new Leader({ address: HOST, id: info.id, agents: [], store: () => undefined });
    const flags = {
      acls,
      authenticate_agents: true,
      authenticate_http_frameworks: true,
      authenticate_http_readonly: true,
      authenticate_http_readwrite: true,
      external_log_file: __filename,
    };
    const view = { startedAt: 0, flags, info, credentials: CREDENTIALS, leader, leading: info };
    const server = masterServer(() => view);
    await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
    return new Cluster(server, (server.address() as AddressInfo).port, leader);
  }

  public async stop(): Promise<void> {
    for (const stream of this.streams) stream.close();
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  /** What a principal gets for a path. */
  public async get(principal: string, path: string): Promise<{ status: number; body: string }> {
    const response = await fetch(`http://${HOST}:${this.port}${path}`, {
      headers: { Authorization: this.authorization(principal) },
    });
    return { status: response.status, body: await response.text() };
  }

  /** What a principal gets for a call of the operator API. */
  public call(principal: string, call: object): Promise<WireResponse> {
    return post(this.peer(principal), "/api/v1", call, { "Content-Type": "application/json" });
  }

  /** Subscribes as a real scheduler, and disconnects after the first part of the answer, which it returns. */
  public async subscribe(principal: string, call: object): Promise<string> {
    const abort = new AbortController();
    const { body } = await fetch(`http://${HOST}:${this.port}${SCHEDULER_PATH}`, {
      method: "POST",
      headers: { Authorization: this.authorization(principal) },
      body: JSON.stringify(call),
      signal: abort.signal,
    });
    const first = await body?.getReader().read();
    abort.abort();
    return Buffer.from(first?.value as Uint8Array).toString();
  }

  public teardown(principal: string, framework: string): Promise<number> {
    return fetch(`http://${HOST}:${this.port}/teardown`, {
      method: "POST",
      headers: { Authorization: this.authorization(principal) },
      body: `frameworkId=${framework}`,
    }).then(({ status }) => status);
  }

  /** An agent registers, and hears of tasks; gives what it was told, or why it was refused. */
  public async agent(principal: string): Promise<(ToAgent | WireResponse)[]> {
    const told: (ToAgent | WireResponse)[] = [];
    const credential = CREDENTIALS.find((other) => other.principal === principal) as (typeof CREDENTIALS)[0];
    const registration = {
      address: HOST,
      port: 5051,
      hostname: HOST,
      resources: "cpus:1;mem:1024",
      attributes: {},
      tasks: [],
      proof: proveAgent(credential, randomUUID()),
    };
    this.hear(this.peer(), AGENT_PATHS.register, registration, told);
    await until(() => told.length > 0);
    return told;
  }

  /** A framework subscribes, and takes the first offer for a task of a user; gives what it was told. */
  public async framework(principal: string, user?: string): Promise<(Message | WireResponse)[]> {
    const told: (Message | WireResponse)[] = [];
    const info = { user: "root", role: "*", checkpoint: true, partitionAware: false };
    const peer = this.peer(principal);
    this.hear<Message>(peer, SCHEDULER_PATH, { info }, told, (message, stream) => {
      if (message.kind !== "offers" || user === undefined) return;
      const [offer] = message.offers;
      const framework = this.leader.state.frameworks.at(-1)?.id;
      const resources = [{ name: "cpus", type: "SCALAR", scalar: { value: 0.1 } }];
      const task = {
        name: "t",
        task_id: { value: "t" },
        agent_id: { value: "" },
        resources,
        command: { user },
      };
      const accept = { kind: "accept", framework, offer: offer?.id, task, container: "c" };
      void post(peer, SCHEDULER_PATH, accept, { [STREAM_HEADER]: stream });
    });
    await until(() => told.length > 0);
    return told;
  }

  private hear<M>(
    peer: { host: string; port: number },
    path: string,
    body: object,
    told: (M | WireResponse)[],
    then: (message: M, stream: string) => void = () => undefined,
  ): void {
    let stream = "";
    const message = (one: M) => {
      told.push(one);
      then(one, stream);
    };
    this.streams.push(
      postForLines<M>(peer, path, body, {
        opened: (headers) => void (stream = String(headers[STREAM_HEADER])),
        message,
        refused: (answer) => void told.push(answer),
        closed: () => undefined,
      }),
    );
  }

  private peer(principal?: string) {
    const authorization = principal === undefined ? undefined : this.authorization(principal);
    return { host: HOST, port: this.port, authorization };
  }

  private authorization(principal: string): string {
    return basicAuthorization({ principal, secret: `${principal}-secret` });
  }
}

/** A framework of the launcher's runs a task on an agent. */
async function running(cluster: Cluster): Promise<string> {
  const { leader } = cluster;
  leader.happen({
    kind: "agentUp",
    machine: `${HOST}:5051`,
    address: HOST,
    total: parseResources("cpus:1;mem:512"),
  });
  const info = { user: "root", role: "*", principal: "launcher", checkpoint: true, partitionAware: false };
  const process = leader.connect((message) => {
    if (message.kind !== "offers") return;
    const task = {
      name: "t",
      task_id: { value: "t" },
      agent_id: { value: "" },
      resources: [{ name: "cpus", type: "SCALAR", scalar: { value: 0.1 } }],
    };
    const offer = message.offers[0]?.id ?? "";
    const framework = leader.state.frameworks[0]?.id ?? "";
    leader.happen({ kind: "accept", framework, offer, task, container: "c" });
  });
  leader.happen({ kind: "subscribe", process, info });
  await until(() => leader.state.frameworks[0]?.tasks.length === 1);
  return leader.state.frameworks[0]?.id ?? "";
}

const agentOf = ({ leader }: Cluster) => ({ agent_id: { value: leader.state.agents[0]?.id ?? "" } });

type Seen = { frameworks: { tasks: object[] }[] };
const seen = async (cluster: Cluster, principal: string) => {
  await running(cluster);
  return (JSON.parse((await cluster.get(principal, "/state")).body) as Seen).frameworks;
};
const seesFramework = (principal: string) => async (cluster: Cluster) =>
  (await seen(cluster, principal)).length === 1;
const seesTask = (principal: string) => async (cluster: Cluster) =>
  (await seen(cluster, principal)).some(({ tasks }) => tasks.length === 1);

/** What each rule is for: whether it can be done. */
const DONE: Readonly<Record<string, (cluster: Cluster) => Promise<boolean>>> = {
  "register_agents agent": async (cluster) =>
    (await cluster.agent("agent")).some((told) => "kind" in told && told.kind === "registered"),
  "register_frameworks launcher": async (cluster) =>
    (await cluster.framework("launcher")).some((told) => "kind" in told && told.kind === "subscribed"),
  "run_tasks launcher": async (cluster) => {
    const agent = await cluster.agent("agent");
    const framework = await cluster.framework("launcher", "root");
    const said = () =>
      [...agent, ...framework].filter((told) => "kind" in told && ["launch", "update"].includes(told.kind));
    await until(() => said().length > 0);
    return said().some((told) => "kind" in told && told.kind === "launch");
  },
  "teardown_frameworks launcher": async (cluster) =>
    (await cluster.teardown("launcher", await running(cluster))) === 200 &&
    cluster.leader.state.frameworks.length === 0,
  "drain_agents launcher": async (cluster) => {
    await running(cluster);
    const { status } = await cluster.call("launcher", { type: "DRAIN_AGENT", drain_agent: agentOf(cluster) });
    return status === 200 && cluster.leader.state.agents[0]?.draining !== undefined;
  },
  "deactivate_agents launcher": async (cluster) => {
    await cluster.agent("agent");
    await cluster.call("launcher", { type: "DEACTIVATE_AGENT", deactivate_agent: agentOf(cluster) });
    return registeredAgents(cluster.leader.state)[0]?.deactivated === true;
  },
  "reactivate_agents launcher": async (cluster) => {
    await cluster.agent("agent");
    await cluster.call("launcher", { type: "DEACTIVATE_AGENT", deactivate_agent: agentOf(cluster) });
    const call = { type: "REACTIVATE_AGENT", reactivate_agent: agentOf(cluster) };
    return (await cluster.call("launcher", call)).status === 200;
  },
  "mark_agents_gone launcher": async (cluster) => {
    await running(cluster);
    const call = { type: "MARK_AGENT_GONE", mark_agent_gone: agentOf(cluster) };
    return (await cluster.call("launcher", call)).status === 200 && cluster.leader.state.agents.length === 0;
  },
  "view_frameworks operator": seesFramework("operator"),
  "view_tasks operator": seesTask("operator"),
  "view_flags operator": async (cluster) => (await cluster.get("operator", "/flags")).status === 200,
  "access_mesos_logs operator": async (cluster) =>
    (await cluster.get("operator", "/files/download?path=/master/log")).status === 200,
  "get_endpoints operator": async (cluster) =>
    (await cluster.get("operator", "/metrics/snapshot")).status === 200,
};

describe("an action on our masters", () => {
  let cluster: Cluster;

  // its log
  beforeAll(() => jest.spyOn(process.stderr, "write").mockReturnValue(true));
  afterAll(() => jest.restoreAllMocks());
  afterEach(() => cluster.stop());

  it.each(Object.entries(DONE))("is allowed by a rule: %s", async (_, done) => {
    cluster = await Cluster.start(RULES);

    expect(await done(cluster)).toBe(true);
  });

  it.each(Object.entries(DONE))("is refused without the rule: %s", async (row, done) => {
    cluster = await Cluster.start(without(row));

    expect(await done(cluster)).toBe(false);
  });

  it("is allowed by no other rule, and the simulators check each rule", async () => {
    cluster = await Cluster.start(RULES);

    expect([...Object.keys(DONE), ...OF_AGENTS].sort()).toEqual(ROWS.sort());
    expect(Object.keys(RULES).sort()).toEqual(["permissive", ...Object.keys(ACTIONS)].sort());
  });

  it.each(PRINCIPALS.filter((name) => name !== "launcher"))(
    "is refused if %s runs or ends a task, or removes an agent",
    async (principal) => {
      cluster = await Cluster.start(RULES);
      const framework = await running(cluster);

      expect(await cluster.framework(principal)).toEqual([
        { kind: "error", text: "Not authorized to register framework  with roles { * }" },
      ]);
      expect(await cluster.teardown(principal, framework)).toBe(403);
      for (const call of [
        { type: "TEARDOWN", teardown: { framework_id: { value: framework } } },
        { type: "DEACTIVATE_AGENT", deactivate_agent: agentOf(cluster) },
        { type: "REACTIVATE_AGENT", reactivate_agent: agentOf(cluster) },
        { type: "DRAIN_AGENT", drain_agent: agentOf(cluster) },
        { type: "MARK_AGENT_GONE", mark_agent_gone: agentOf(cluster) },
      ])
        expect((await cluster.call(principal, call)).status).toBe(403);
      expect(cluster.leader.state.frameworks).toHaveLength(1);
    },
  );

  it("lets the launcher take over a framework, whose new name its agent learns for the next leader", async () => {
    cluster = await Cluster.start(RULES);
    const agent = await cluster.agent("agent");
    const execute = await cluster.framework("launcher", "root");
    await until(() => cluster.leader.state.frameworks[0]?.tasks.length === 1);
    const id = cluster.leader.state.frameworks[0]?.id;
    const subscribe = { framework_info: { name: "moving", user: "root", failover_timeout: 60 } };

    const first = await cluster.subscribe("launcher", {
      type: "SUBSCRIBE",
      framework_id: { value: id },
      subscribe,
    });
    await until(() => cluster.leader.state.frameworks[0]?.process === undefined);
    await until(() =>
      [agent, execute].every((told) => /moving|Framework failed over/.test(JSON.stringify(told))),
    );

    expect(first).toMatch(/^\d+\n\{"type":"SUBSCRIBED"/);
    expect(cluster.leader.state.frameworks).toMatchObject([{ id, info: { name: "moving" }, tasks: [{}] }]);
  });

  it("is refused if the launcher acts as another user, an agent or an observer", async () => {
    cluster = await Cluster.start(RULES);
    await cluster.agent("agent");
    const told = await cluster.framework("launcher", "nobody");

    await until(() => told.some((one) => "kind" in one && one.kind === "update"));
    expect(told).toContainEqual(
      expect.objectContaining({
        update: expect.objectContaining({
          state: "TASK_ERROR",
          message: expect.stringMatching(
            /^Not authorized to launch task t of framework .* under user 'nobody'$/,
          ),
        }),
      }),
    );
    expect(await cluster.agent("launcher")).toEqual([expect.objectContaining({ status: 403 })]);
    expect((await cluster.get("launcher", "/flags")).status).toBe(403);
    expect((await cluster.get("launcher", "/metrics/snapshot")).status).toBe(403);
    expect((JSON.parse((await cluster.get("launcher", "/state")).body) as Seen).frameworks).toEqual([]);
  });
});
