import type { Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import * as http from "node:http";
import * as net from "node:net";
import { LoopbackFeed } from "../../../development/kernel-agent/loopback-feed";
import { REPLICAS, ROUTES, rowsOfLines, TRAFFIC_RULES } from "../../../machines/runtime/feed/route-tables";
import { FEED_PORT } from "../../../lib/contracts/ports";
import { ROUTER_HEALTH_PATH } from "../../../lib/contracts/router";
import { keyOf, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import { programText } from "../../../lib/machine/programs";
import { routingOf } from "../../../lib/task/definition/routing";
import { PortProtocol, type PublishedPort } from "../../../lib/task/properties/published-port";
import type { TaskSettings } from "../../../lib/task/properties/task-rules";
import { PrivateNetwork } from "./private-network";
import { becomes, RouterMachine } from "./router-machine";

const SECRET = "the secret of the cluster";
const [AGENT, SHARED, ON_WEAVE] = ["192.0.2.1", "192.0.2.100", "10.32.0.1"];
const [OFFICE, HOME, STRANGER] = ["192.0.2.17", "192.0.2.33", "192.0.2.65"];
const [ONE, TWO] = ["10.32.0.11", "10.32.0.12"];

/** Networks may overlap. */
const cidrs = ["192.0.2.16/28", `${OFFICE}/32`, `${HOME}/32`];
const DB = { port: 15432, taskPort: 5432, cidrs };
const DNS = { port: 53, taskPort: 5353, cidrs, protocol: PortProtocol.UDP };

let agent: PrivateNetwork, outside: PrivateNetwork, tasks: PrivateNetwork;
let machine: RouterMachine;
const feed = new LoopbackFeed(ON_WEAVE, SECRET);
const sockets: net.Socket[] = [];

/** The line that a master makes of the upload of a task. */
function accept(task: string, publishedPorts: PublishedPort[], routes: object[] = []) {
  const upload = JSON.stringify({ copies: 2, ...routingOf({ routes, publishedPorts } as TaskSettings) });
  return machine.begin(`accept-routes ${task} '${machine.write("upload", upload)}' /dev/null`).ended;
}

/** Feeds new tables, and waits until the router has applied them. */
async function publish(ports: PublishedPort[], replicas: string[], routes: object[] = []): Promise<void> {
  feed.topic.set(ROUTES, rowsOfLines((await accept("db", ports, routes)).stdout));
  const line = (replica: string, at: number) =>
    `db ${replica}${replica.includes(" ") ? "" : " 0,tcp/5432,udp/5353"} db-${at}`;
  feed.topic.set(REPLICAS, rowsOfLines(replicas.map(line).join("\n") || "db"));
  await feed.publish();
}

async function rule(...rules: Omit<TrafficRule, "time">[]): Promise<void> {
  feed.topic.set(TRAFFIC_RULES, new Map(rules.map((one) => [keyOf(one), { ...one, time: 1 }])));
  await feed.publish();
}

const block = (target: string, environment?: string) =>
  ({ kind: "block", target, environment, until: Date.now() / 1000 + 3600 }) as const;

async function connect(from = OFFICE, port = DB.port, to = AGENT): Promise<net.Socket> {
  const socket = await outside.connect(port, from, to);
  sockets.push(socket.on("error", () => undefined));
  return socket;
}

/** The replica at the other end, and the address that it sees. */
async function ask(socket: net.Socket): Promise<string> {
  socket.write("?");
  return String(await once(socket, "data"));
}

async function newConnections(): Promise<string[]> {
  const answers = new Set<string>();
  for (let count = 0; count < 4; count++) answers.add((await ask(await connect())).split(" ")[0] ?? "");
  return [...answers].sort();
}

/** Sends datagrams until one is answered, as a client does. */
async function askUdp(socket: UdpSocket, to = AGENT): Promise<string> {
  const send = () => socket.send("?", 53, to);
  const again = setInterval(send, 500);
  send();
  const [answer] = await once(socket, "message").finally(() => clearInterval(again));
  return String(answer);
}

async function answerUdp(
  network: PrivateNetwork,
  address: string,
  port: number,
  name: string,
): Promise<void> {
  const socket = await network.bindUdp(address, port);
  socket.on("message", (_, client) => socket.send(name, client.port, client.address));
}

beforeAll(async () => {
  agent = await PrivateNetwork.create("haproxy", "nft", "conntrack", "iptables");
  outside = await agent.neighbour("eth1", AGENT, ...[OFFICE, HOME, STRANGER].map((one) => `${one}/24`));
  tasks = await agent.neighbour("weave", ON_WEAVE, `${ONE}/12`, `${TWO}/12`);
  machine = new RouterMachine(agent, {});
  machine.write("etc/cdktf-mesos/node.env", `MASTERS=127.0.0.1\nNODE_ADDRESS=${ON_WEAVE}\n`);
  await machine.output(`ip address add ${AGENT}/24 dev eth1; ip address add ${SHARED}/24 dev eth1; ip address add ${ON_WEAVE}/12 dev weave
    ip link set eth1 up; ip link set weave up; echo 1 >/proc/sys/net/ipv4/ip_forward`);
  for (const address of [ONE, TWO]) {
    for (const port of [5432, 5433]) {
      const answer = (socket: net.Socket) => socket.write(`${address}:${port} ${socket.remoteAddress}`);
      await tasks.serve(
        net.createServer((socket) =>
          sockets.push(socket.on("error", () => undefined).on("data", () => answer(socket))),
        ),
        address,
        port,
      );
    }
    await answerUdp(tasks, address, 5353, address);
    await tasks.serve(
      http.createServer((_, response) => response.end("page")),
      address,
      3000,
    );
  }
  await answerUdp(agent, ON_WEAVE, 53, "Mesos-DNS");
  await answerUdp(agent, AGENT, 53, "the agent itself");
  const master = net.createServer((socket) => {
    const toFeed = net.connect(FEED_PORT, feed.address);
    for (const one of [socket, toFeed]) sockets.push(one.on("error", () => undefined));
    socket.pipe(toFeed).pipe(socket);
  });
  await agent.serve(master, "127.0.0.1", FEED_PORT);
  const program = machine.write("agent.js", programText("agent"));
  machine.begin(`exec '${process.execPath}' '${program}' routes`, {
    CDKTF_MESOS_SYSTEM_FOLDER: machine.directory,
  });
  await publish([DB], [ONE, TWO]);
});

afterAll(() => {
  feed.close();
  for (const socket of sockets) socket.destroy();
  for (const one of [tasks, outside, agent, machine]) one?.remove();
});

describe("published ports, with the real kernel and HAProxy", () => {
  it("pass connections to the replicas in turn, at every address of the agent", async () => {
    expect(await newConnections()).toEqual([`${ONE}:5432`, `${TWO}:5432`]);
    expect(await ask(await connect(HOME, DB.port, SHARED))).toMatch(` ${ON_WEAVE}`);
  });

  it("are closed to other networks", async () => {
    await expect(connect(STRANGER)).rejects.toThrow("ECONNREFUSED");
  });

  it("have the router answer health checks without any route, and are in its status", async () => {
    const health = await machine.output(`curl --silent --noproxy '*' 127.0.0.1${ROUTER_HEALTH_PATH}`);

    expect(health).toBe("healthy\n");
    expect(JSON.parse(await machine.output("router-status")).ports).toEqual([
      { ...DB, protocol: "tcp", task: "db", copies: 2 },
    ]);
  });

  it("take port 53 from outside, also from a client that began before, and leave it to tasks and the agent", async () => {
    const client = await outside.bindUdp(OFFICE);
    expect(await askUdp(client)).toBe("the agent itself");
    await publish([DB, { ...DNS, cidrs: ["0.0.0.0/0"] }], [ONE]);

    expect(await askUdp(client)).toBe(ONE);
    expect(await askUdp(await tasks.bindUdp(ONE), ON_WEAVE)).toBe("Mesos-DNS");
    expect(await askUdp(await tasks.bindUdp(ONE), AGENT)).toBe("the agent itself");
    expect(await askUdp(await agent.bindUdp(AGENT), AGENT)).toBe("the agent itself");
  });

  it("leave an open connection alone when replicas, ports and routes change, and move a flow of UDP only from a replica that goes", async () => {
    const [open, flow] = [await connect(), await outside.bindUdp(OFFICE)];
    expect(await askUdp(flow)).toBe(ONE);
    await publish([DB, DNS, { port: 1883, cidrs }], [TWO, ONE]);
    expect(await askUdp(flow)).toBe(ONE);
    await publish([DB, DNS], [`${TWO} 3000,tcp/5432,udp/5353`], [{ port: 3001 }]);

    expect(await ask(open)).toMatch(ONE);
    expect(await askUdp(flow)).toBe(TWO);
    expect(await newConnections()).toEqual([`${TWO}:5432`]);
    // the route's only port is being changed
    expect(await machine.output("curl --silent --noproxy '*' 127.0.0.1")).toBe("page");
  });

  it("reach each replica at its own port while an update changes it", async () => {
    await publish([{ ...DB, taskPort: 5433 }], [ONE, `${TWO} 0,tcp/5433`]);

    expect(await newConnections()).toEqual([`${ONE}:5432`, `${TWO}:5433`]);
  });

  it("hold a new connection until a replica serves, also if it first went to one that is gone", async () => {
    await publish([DB], ["10.32.0.99"]);
    await machine.output("ip neighbour add 10.32.0.99 lladdr 02:00:00:00:00:99 dev weave");
    const waiting = connect();
    await publish([DB], []);
    await publish([DB], [TWO]);

    expect(await ask(await waiting)).toMatch(TWO);
  });

  it("end the connections of a network or a port that is removed", async () => {
    const [office, home] = [await connect(OFFICE), await connect(HOME)];
    await publish([{ ...DB, cidrs: [`${OFFICE}/32`] }], [TWO]);
    await expect(ask(home)).rejects.toThrow("ECONNRESET");
    expect(await ask(office)).toMatch(TWO);
    await publish([], [TWO], [{ port: 3000 }]);

    await expect(ask(office)).rejects.toThrow("ECONNRESET");
    await expect(connect()).rejects.toThrow("ECONNREFUSED");
  });

  it("come back after a reload of the host's firewall", async () => {
    await publish(
      [{ ...DB, cidrs: Array.from({ length: 1000 }, (_, at) => `192.${at >> 8}.${at & 255}.0/25`) }],
      [ONE],
    );
    await machine.output("nft flush ruleset");

    await becomes(newConnections, [`${ONE}:5432`]);
  });

  describe("under blocks and maintenance", () => {
    beforeAll(() => publish([DB, DNS], [ONE]));
    afterEach(() => rule());

    it.each([
      ["a block", [block("192.0.2.32/28"), block(HOME), block("2001:db8::/32"), block(OFFICE, "staging")]],
      ["maintenance", [{ kind: "maintenance", target: "db", allowed: [OFFICE, "2001:db8::/64"] }]],
      [
        "maintenance that has followed them",
        [{ kind: "maintenance", target: "old", allowed: [OFFICE], entrances: ["tcp 15432"] }],
      ],
    ] as const)("refuse only the clients of %s, and end their connections", async (_, rules) => {
      const [office, home] = [await connect(OFFICE), await connect(HOME)];
      await rule(...rules);

      await expect(ask(home)).rejects.toThrow("ECONNRESET");
      await expect(connect(HOME)).rejects.toThrow("ECONNREFUSED");
      expect([await ask(office), await ask(await connect(OFFICE))]).toEqual(
        Array(2).fill(expect.stringMatching(ONE)),
      );
      await rule();
      expect(await ask(await connect(HOME))).toMatch(ONE);
    });

    it("stay open during the maintenance of another service, and to no stranger in --allow", async () => {
      await rule(
        { kind: "maintenance", target: "web" },
        { kind: "maintenance", target: "db", allowed: ["192.0.2.0/24"] },
      );

      expect(await ask(await connect(HOME))).toMatch(ONE);
      await expect(connect(STRANGER)).rejects.toThrow("ECONNREFUSED");
    });

    it("drop the datagrams of a flow that began before", async () => {
      await publish([{ ...DNS, taskPort: 5354 }], [`${ONE} 0,udp/5354`]);
      const [server, home, office] = [
        await tasks.bindUdp(ONE, 5354),
        await outside.bindUdp(HOME),
        await outside.bindUdp(OFFICE),
      ];
      const send = (client: UdpSocket, text: string) =>
        new Promise((sent) => client.send(text, 53, AGENT, sent));
      const got: string[] = [];
      server.on("message", (text) => got.push(String(text)));
      await send(home, "before");
      await becomes(() => got, ["before"]);
      await rule(block(HOME));
      await send(home, "blocked");
      await send(office, "other");

      await becomes(() => got, ["before", "other"]);
    });
  });

  describe("that keep the client's address", () => {
    const HTTP = { ...DB, port: 80, keepClientAddress: true };

    beforeAll(async () => {
      machine.write("run/cdktf-mesos-aliases/tasks/container", `blog ${ONE} proxy\n`);
      // as the real Weave does
      await machine.output("iptables -t nat -A POSTROUTING ! -s 10.32.0.0/12 -d 10.32.0.0/12 -j MASQUERADE");
      const ports = [
        DB,
        HTTP,
        { ...HTTP, port: 443 },
        { ...DNS, port: 443, taskPort: 443, keepClientAddress: true },
      ];
      await publish(
        ports,
        [ONE, TWO].map((one) => `${one} 0,tcp/5432,udp/443`),
      );
    });

    it("take ports 80 and 443 from the router, for the replicas on this agent", async () => {
      for (const port of [80, 80, 443, 443])
        expect(await ask(await connect(HOME, port))).toBe(`${ONE}:5432 ${HOME}`);
      expect(await ask(await connect())).toMatch(` ${ON_WEAVE}`);
    });

    it("do so for UDP too", async () => {
      const [server, client] = [await tasks.bindUdp(ONE, 443), await outside.bindUdp(HOME)];
      server.on("message", (_, { address, port }) => server.send(address, port, address));
      client.send("?", 443, AGENT);

      expect(String((await once(client, "message"))[0])).toBe(HOME);
    });

    it("leave strangers to the router, which has no route", async () => {
      const socket = await connect(STRANGER, 80);
      socket.write("GET / HTTP/1.0\r\n\r\n");

      expect(String(await once(socket, "data"))).toMatch(/^HTTP\S+ 404/);
    });

    it("close for maintenance, but neither to tasks nor to the router's own checks", async () => {
      await rule({ kind: "maintenance", target: "db", allowed: ["2001:db8::/64"] });
      try {
        for (const port of [80, 443]) await expect(connect(HOME, port)).rejects.toThrow("ECONNREFUSED");
        const socket = await tasks.connect(443, TWO, AGENT);
        sockets.push(socket.on("error", () => undefined));

        expect(await ask(socket)).toMatch(ONE);
        expect(await machine.output(`curl --silent --noproxy '*' 127.0.0.1${ROUTER_HEALTH_PATH}`)).toBe(
          "healthy\n",
        );
      } finally {
        await rule();
      }
    });

    it("let a task call its public URL", async () => {
      const socket = await tasks.connect(443, TWO, AGENT);
      sockets.push(socket.on("error", () => undefined));

      expect(await ask(socket)).toBe(`${ONE}:5432 ${ON_WEAVE}`);
    });
  });

  it("are refused by a master if Terraform gives something else for a network", async () => {
    const { code, stderr } = await accept("db", [{ ...DB, cidrs: ["office"] }]);

    expect(code).toBe(1);
    expect(stderr).toContain(
      'db: the cidrs of a published port must be networks like 203.0.113.0/24, got "office"',
    );
  });
});
