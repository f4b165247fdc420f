import { once } from "node:events";
import * as http from "node:http";
import { setTimeout } from "node:timers/promises";
import * as fc from "fast-check";
import type { Way } from "../../lib/contracts/exposure";
import { routeSecrets } from "../../lib/task/definition/routing";
import { forwardings } from "../../lib/task/properties/published-port";
import { ALIASES_FOLDER } from "../../machines/agent/names/paths";
import { PrivateNetwork } from "../rootfs/router/private-network";
import { RunningRouter } from "../rootfs/router/running-router";
import { seedsOr } from "../support/seeds";
import { PASSWORD, type Synthesized, synthesize } from "./programs";
import {
  admits,
  CLIENTS,
  clusterPrograms,
  HOST_PORT,
  HOSTS,
  isLimited,
  OUTER_PORTS,
  pathAtTask,
  PATHS,
  TASK_PORTS,
  USERS,
  wayFor,
} from "./random-programs";

const [AGENT, AGENT_6, ON_WEAVE] = ["192.0.2.1", "2001:db8:1::1", "10.32.0.1"];
const ADDRESSES: Readonly<Record<string, string>> = {
  api: "10.32.0.11",
  "blog-web": "10.32.0.12",
  "staging-api": "10.32.0.13",
};
const LOGIN = { authorization: `Basic ${Buffer.from(`admin:${PASSWORD}`).toString("base64")}` };

/** A firewall drops packets without an answer. The open ports have all answered before this time begins. */
const SILENCE_MS = 300;

type Cluster = readonly [production: Synthesized, staging: Synthesized];

/** The first programs of a seed that the synth accepts. */
async function clusterOf(seed: number): Promise<Cluster> {
  for (const { production, staging } of await fc.sample(clusterPrograms, { seed, numRuns: 200 })) {
    try {
      return [synthesize(production), synthesize(staging, "staging")];
    } catch (error) {
      if (!/must not bypass a guard|must be within the route/.test((error as Error).message)) throw error;
    }
  }
  throw new Error("the synth has refused all programs");
}

/** A host with the synthesized firewall and router, its tasks, and the clients outside. */
class Host {
  private constructor(
    private readonly networks: Readonly<Record<"agent" | "outside" | "tasks", PrivateNetwork>>,
    private readonly router: RunningRouter,
  ) {}

  static async start(): Promise<Host> {
    const agent = await PrivateNetwork.create("haproxy", "nft", "conntrack");
    const clients = CLIENTS.map((one) => (one.includes(":") ? `${one}/64 nodad` : `${one}/24`));
    const outside = await agent.neighbour("eth1", AGENT, ...clients);
    const tasks = await agent.neighbour(
      "weave",
      ON_WEAVE,
      ...Object.values(ADDRESSES).map((one) => `${one}/12`),
    );
    const router = new RunningRouter(agent, {});
    await router.machine
      .output(`ip address add ${AGENT}/24 dev eth1; ip address add ${AGENT_6}/64 dev eth1 nodad
      ip address add ${ON_WEAVE}/12 dev weave; ip link set eth1 up; ip link set weave up; echo 1 >/proc/sys/net/ipv4/ip_forward`);
    // A port that keeps the client's address leads only to the containers that the agent lists as its own.
    for (const [task, address] of Object.entries(ADDRESSES))
      router.machine.write(`.${ALIASES_FOLDER}/tasks/${task}`, `blog ${address}\n`);
    const server = (name: string): http.Server =>
      http.createServer((request, response) =>
        response.writeHead(200, { copy: `${name} ${request.url}` }).end(),
      );
    for (const [task, address] of Object.entries(ADDRESSES))
      for (const port of TASK_PORTS) await tasks.serve(server(`${task} ${port}`), address, port);
    await agent.serve(server(`direct ${HOST_PORT}`), "::", HOST_PORT);
    return new Host({ agent, outside, tasks }, router);
  }

  async deploy(cluster: Cluster): Promise<void> {
    const { machine } = this.router;
    const [{ template }] = cluster;
    const resources = Object.values(template.resource?.null_resource ?? {}) as {
      triggers?: { settings?: string };
    }[];
    machine.settings(
      JSON.parse(
        resources.find(({ triggers }) => triggers?.settings?.includes("behindHttps"))?.triggers?.settings ??
          "",
      ),
    );
    const rules = Object.values(template.locals ?? {}).find((one) => String(one).includes("table inet"));
    await machine.output(
      `nft --file '${machine.write("firewall.nft", `define ssh_ports = { 22 }\n${String(rules)}`)}'`,
    );
    const specs = cluster.flatMap((one) => one.specs).filter(({ taskName }) => taskName in ADDRESSES);
    const uploads = { ...cluster[0].routing, ...cluster[1].routing };
    let lines = "";
    for (const spec of specs) {
      const secrets = Object.values(routeSecrets(spec)).map(({ _value = "" }) => _value);
      const values = secrets.map((token) => [
        token,
        spec.routes.some(({ htpasswd }) => htpasswd === token) ? USERS : PASSWORD,
      ]);
      const { stdout, stderr } = await machine.acceptTask(
        spec,
        lines,
        Object.fromEntries(values),
        uploads[spec.taskName],
      );
      expect(stderr).toBe("");
      lines += stdout;
    }
    await this.router.use(
      specs.map((spec) => {
        const ports = [...TASK_PORTS, ...forwardings(spec).map(({ taskPort }) => `tcp/${taskPort}`)];
        return `${spec.taskName} ${ADDRESSES[spec.taskName]} ${ports.join(",")} ${spec.taskName}-1`;
      }),
    );
    await this.router.serve(lines);
  }

  /** The status of the answer, or the task, port and path that the request has reached. */
  async ask(client: string, port: number, host = AGENT, path = "/", headers = {}): Promise<string> {
    const socket = await this.networks.outside.connect(port, client, client.includes(":") ? AGENT_6 : AGENT);
    const request = http.get({ path, headers: { host, ...headers }, createConnection: () => socket });
    const [answer] = (await once(request, "response")) as [http.IncomingMessage];
    socket.destroy();
    return String(answer.headers.copy ?? answer.statusCode);
  }

  remove(): void {
    for (const one of [this.networks.tasks, this.networks.outside, this.networks.agent, this.router.machine])
      one.remove();
  }
}

/** Asks for everything that the table calls closed, and gives those of them that reach a task. */
async function leaks(
  host: Host,
  closed: readonly (readonly [client: string, port: number, host?: string])[],
): Promise<string[]> {
  const found: string[] = [];
  for (const [client, port, name] of closed)
    void host.ask(client, port, name).then(
      (answer) => /^4\d\d$/.test(answer) || found.push(`${client} ${port} ${name}: ${answer}`),
      () => undefined,
    );
  await setTimeout(SILENCE_MS);
  return found;
}

/** The answers that the table predicts for a client's requests, in order. A limit admits one request, of an IPv4 address or of a /64. */
function expectedAnswers(
  ways: readonly Way[],
  counted: Set<string>,
  client: string,
  name: string,
  path: string,
): [object, string][] {
  const way = wayFor(ways, name, path);
  // The names of other environments never reach production's route without a host.
  if (way === undefined || (name.includes("staging") && way.requests.host === undefined))
    return [[{}, "404"]];
  if (!admits(way, client)) return [[LOGIN, "403"]];
  const counter = `${way.requests.host} ${way.requests.path} ${client.replace(/::.*/, "")}`;
  const passing = (answer: string): string => {
    if (!isLimited(way, path)) return answer;
    return counted.has(counter) ? "429" : counted.add(counter) && answer;
  };
  const served = passing(`${way.task} ${way.taskPort} ${pathAtTask(way.requests, path)}`);
  return way.guards.hasPassword
    ? [
        [LOGIN, served],
        [{}, passing("401")],
      ]
    : [[{}, served]];
}

describe.each(seedsOr([1, 4, 7]))("the real HAProxy and nftables, with the programs of seed %i,", (seed) => {
  let host: Host;
  let ways: Way[];

  beforeAll(async () => {
    const cluster = await clusterOf(seed);
    ways = cluster.flatMap((one) => one.ways);
    host = await Host.start();
    await host.deploy(cluster);
  });
  afterAll(() => host?.remove());

  it("admit to each port exactly the clients in the table", async () => {
    const closed: [string, number][] = [];
    for (const port of OUTER_PORTS)
      for (const client of CLIENTS) {
        const way = ways.find((one) => one.port === port && admits(one, client));
        if (way === undefined) closed.push([client, port]);
        else
          expect([client, port, await host.ask(client, port)]).toEqual([
            client,
            port,
            `${way.task} ${way.taskPort} /`,
          ]);
      }
    expect(await leaks(host, closed)).toEqual([]);
  });

  it("answer each request as the table says", async () => {
    const { ingress } = ways.find(({ kind }) => kind === "route") as Way;
    const { true: visitors = [], false: strangers = [] } = Object.groupBy(CLIENTS, (one) =>
      String(admits({ ingress, guards: {} }, one)),
    );
    const counted = new Set<string>();
    expect(visitors).not.toEqual([]);
    for (const [index, client] of visitors.entries())
      for (const name of HOSTS)
        // Each client asks for another half of the paths.
        for (const path of PATHS.filter((_, at) => (at + index) % 2 === 0))
          for (const [headers, answer] of expectedAnswers(ways, counted, client, name, path)) {
            const request = `${client} ${name}${path} ${Object.keys(headers).join()}`;
            expect(`${request}: ${await host.ask(client, 80, name, path, headers)}`).toBe(
              `${request}: ${answer}`,
            );
          }
    expect(
      await leaks(
        host,
        strangers.flatMap((client) => HOSTS.map((name) => [client, 80, name] as const)),
      ),
    ).toEqual([]);
  });
});
