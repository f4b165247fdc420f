import { createHash } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { cpSync } from "node:fs";
import { join } from "node:path";

import type { MachineCommand } from "../../../simulation/rehearsal/machine-command";
import { PublishedPorts } from "../../../simulation/rehearsal/router/published-ports";
import { eventually } from "../../../simulation/aws/account/eventually";
import { NodeCluster } from "./node-cluster";

const RUN = "/run/mesos-router";
const STATE = "/.well-known/cdktf-mesos/state";
const ROUTER = join(__dirname, "../../../machines/scripts/router");

/** Copies that answer with their address and what they were asked, and echo after an upgrade. */
const COPIES = `
const answer = async (request, response) => {
  const body = await require("node:stream/consumers").text(request);
  response.end([request.socket.localAddress, request.url, request.headers["x-forwarded-host"], body].join(" ").trim());
};
for (const address of ["192.0.2.1", "192.0.2.2"]) {
  const server = require("node:http").createServer(answer).listen(3000, address, () => console.log("listens"));
  server.on("upgrade", (_, socket) => {
    socket.write("HTTP/1.1 101 Switching Protocols\\r\\nConnection: upgrade\\r\\nUpgrade: echo\\r\\n\\r\\n");
    socket.pipe(socket);
  });
}`;

const login = createHash("sha256").update(btoa("admin:secret")).digest("hex");

const ROUTES = {
  web: [
    { host: "notes.test", path: "", port: 3000 },
    { host: "*.notes.test", path: "", redirectTo: "https://notes.test" },
  ],
  api: [
    { host: "notes.test", path: "/api", port: 3000, login },
    { host: "down.test", path: "", port: 4000, page: "<p>Back soon</p>" },
  ],
};

describe("the simulated router", () => {
  const nodes = new NodeCluster({ masters: 1, agents: 1, resources: "cpus:1;mem:512", connected: true });
  let [master, agent] = ["", ""];
  let haproxy: MachineCommand;

  function configure(id: string, routes: object): void {
    const lines = Object.entries(routes).map(
      ([task, own]) => `${task} ${JSON.stringify({ copies: 1, routes: own })}`,
    );
    nodes.write(agent, `${RUN}/private/applied`, lines.join("\n"));
    nodes.write(agent, `${RUN}/private/haproxy.cfg`, `  lf-string "router ${id} %[lua.state]\\n"`);
  }

  /** Body and status of a request by the master. */
  async function ask(host: string, path: string, options = ""): Promise<string> {
    const curl = `curl --silent --write-out ' %{http_code}%{redirect_url}' --header 'Host: ${host}' ${options}`;
    return (await nodes.bash(master, `${curl} 'http://${agent}${path}'`)).stdout;
  }

  beforeAll(async () => {
    await nodes.boot();
    [master = ""] = nodes.masters;
    [agent = ""] = nodes.running.filter((address) => address !== master);
    const instance = nodes.instance(agent);
    let printed = "";
    instance.machine.start(["node", "-e", COPIES]).child.stdout.on("data", (text) => (printed += text));
    configure("first", ROUTES);
    // nothing listens at the second copy of web
    const copies = ["web 192.0.2.1 3000 web-1", "web 192.0.2.9 3000 web-2", "api 192.0.2.2 3000,4000 api-1"];
    nodes.write(agent, `${RUN}/copies`, `${copies.join("\n")}\n`);
    nodes.write(agent, `${RUN}/state`, "77 id\n");
    haproxy = instance.machine.start(["haproxy", "-Ws"]);
    expect(await eventually(() => instance.servesRoutes && printed === "listens\nlistens\n", 30_000)).toBe(
      true,
    );
  });
  afterAll(() => nodes.close());

  it.each([
    ["Notes.test:80", "/a?b", "", "192.0.2.1 /a?b Notes.test:80 200"],
    ["notes.test", "/apis", "", "192.0.2.1 /apis notes.test 200"],
    ["notes.test", "/api/a", "", " 401"],
    ["notes.test", "/api", "--user admin:secret --data text", "192.0.2.2 /api notes.test text 200"],
    ["www.notes.test", "/a?b", "", " 308https://notes.test/a?b"],
    ["down.test", "/", "", "<p>Back soon</p> 503"],
    ["other.test", "/", "", "No application has this address.\n 404"],
  ])("answers %s%s %s", async (host, path, options, expected) => {
    expect(await ask(host, path, options)).toBe(expected);
  });

  it("joins the connections after an upgrade", async () => {
    const script = `exec 3<>/dev/tcp/127.0.0.1/80
      printf 'GET / HTTP/1.1\\r\\nHost: notes.test\\r\\nConnection: upgrade\\r\\nUpgrade: echo\\r\\n\\r\\n' >&3
      while read -r -t 20 line <&3 && [[ $line != $'\\r' ]]; do echo "$line"; done
      echo hello >&3 && read -r -t 20 line <&3 && echo "$line"`;

    expect(await nodes.mustRun(agent, script)).toMatch(/^HTTP\/1.1 101 [^]*\nhello\n$/);
  });

  it("has statistics that router-status reads", async () => {
    cpSync(ROUTER, nodes.onHost(agent, "/opt/cdktf-mesos/router"), { recursive: true });
    nodes.write(agent, "/etc/cdktf-mesos/router/settings.json", "{}");
    nodes.write(agent, `${RUN}/private/certificates.list`, "");

    const { running, routes } = JSON.parse(
      await nodes.mustRun(agent, "/opt/cdktf-mesos/router/bin/router-status"),
    );

    expect(running).toBe(true);
    expect(routes).toMatchObject([
      { route: "down.test", responses: { "5xx": 1 } },
      { route: "notes.test/api", copies: 1, responses: { "2xx": 1, "4xx": 1 } },
      { route: "notes.test", copies: 2, responses: { "2xx": 2 } },
      { route: "*.notes.test", responses: { "3xx": 1 } },
    ]);
  });

  it("carries published ports of TCP and UDP from this computer", async () => {
    const { machine, cluster } = nodes.instance(agent);
    const echo = `const socket = require("node:dgram").createSocket("udp4", (text, from) => socket.send("got " + text, from.port, from.address));
      socket.bind(5353, "192.0.2.1", () => console.log("listens"))`;
    await once(machine.start(["node", "-e", echo]).child.stdout, "data");
    const listed = [
      { protocol: "tcp", port: 8080, task: "web", targets: ["192.0.2.1:3000"] },
      { protocol: "udp", port: 53, task: "dns", targets: ["192.0.2.1:5353"] },
    ];
    nodes.write(agent, `${RUN}/private/ports`, JSON.stringify(listed));
    const ports = new PublishedPorts({
      routers: () => [machine.name],
      machine: () => machine,
      dial: (name, port, address = "", protocol) => cluster.network?.dial(name, address, port, protocol),
    });
    const client = createSocket("udp4");
    try {
      const lines = await ports.follow();
      const [tcp, udp] = lines.map((line) => Number(line.split(":").at(-1)));
      client.send("hello", udp, "127.0.0.1");

      expect(lines[1]).toBe(`Published port udp 53 of dns: 127.0.0.1:${udp}`);
      expect(String((await once(client, "message"))[0])).toBe("got hello");
      expect(await (await fetch(`http://127.0.0.1:${tcp}/a`)).text()).toBe("192.0.2.1 /a");
      expect(await ports.follow()).toEqual([]);

      nodes.write(agent, `${RUN}/copies`, "0.0.0.0/0 gets /maintenance:web/\n");
      await ports.follow();
      await expect(fetch(`http://127.0.0.1:${tcp}/a`)).rejects.toThrow("fetch failed");
    } finally {
      client.close();
      ports.close();
    }
  });

  it("holds a request until a replica listens", async () => {
    const hold = `web until ${Math.floor(Date.now() / 1000) + 60}\n`;
    nodes.write(agent, `${RUN}/copies`, `web 192.0.2.9 3000 web-1\n${hold}`);
    const answer = ask("notes.test", "/", "--data text");
    expect(await ask("notes.test", "/", "--max-time 0.3")).toBe(" 000");

    nodes.write(agent, `${RUN}/copies`, `web 192.0.2.1 3000 web-1\n${hold}`);

    expect(await answer).toBe("192.0.2.1 / notes.test text 200");
  });

  it("reloads on USR2, fails checks while it closes, and ends on USR1", async () => {
    configure("second", { web: [{ path: "", port: 3000 }] });
    expect(await ask("any", STATE)).toMatch(/^router first 77 \d+\n 200$/);

    await nodes.mustRun(
      agent,
      `kill -USR2 ${haproxy.pid}; until curl -s 127.0.0.1${STATE} | grep second; do sleep 0.1; done`,
    );
    nodes.write(agent, `${RUN}/closes`, "");

    expect(await ask("any", "/")).toBe("192.0.2.1 / any 200");
    expect(await ask("any", STATE)).toBe("This router closes.\n 503");
    await nodes.mustRun(agent, `kill -USR1 ${haproxy.pid}`);
    expect(await haproxy.exited).toEqual({ code: 0 });
    expect(await eventually(() => !nodes.instance(agent).servesRoutes, 10_000)).toBe(true);
    expect(await ask("any", "/")).toBe(" 000");
  });
});
