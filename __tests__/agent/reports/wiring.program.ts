import { execFileSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { text } from "node:stream/consumers";

import { READ_BYTES, readJournal } from "../../../machines/agent/logs/journal-entries";
import { RETAINED_BYTES } from "../../../machines/agent/logs/store-logs";
import { nodeSandboxes } from "../../../machines/agent/system/node-sandboxes";
import { nodeWeb } from "../../../machines/runtime/system/node-web";
import { nodeProcesses } from "../../../machines/runtime/system/node-processes";
import { programText } from "../../../lib/machine/programs";
import { makeCertificate } from "../../../simulation/lab/certificate";
import { NodeSandbox } from "../../rootfs/node-sandbox";
import { eventually } from "../../rootfs/sandbox";
import { testWith } from "../../rootfs/test-with";

let sandbox: NodeSandbox;
const servers: Server[] = [];

beforeEach(() => {
  sandbox = new NodeSandbox("agent");
  sandbox.provideNode();
});
afterEach(() => {
  sandbox.remove();
  for (const server of servers.splice(0)) server.close();
});

async function listen(server: Server, port = 0, address = "127.0.0.1"): Promise<number> {
  servers.push(server);
  await once(server.listen(port, address), "listening");
  return (server.address() as AddressInfo).port;
}

/** Runs the command of a unit, with all its output in the file `journal`. */
function start(unit: string, variables: Record<string, string> = {}) {
  sandbox.write("opt/cdktf-mesos/lib/agent.js", programText("agent"));
  const command = /^ExecStart=(.*)$/m.exec(sandbox.read(`etc/systemd/system/${unit}.service`))?.[1] ?? "";
  const moved = command.replace("/opt/", `env CDKTF_MESOS_SYSTEM_FOLDER="$HOME" "$HOME"/opt/`);
  sandbox.write("journal", "");
  return sandbox.start(sandbox.write("unit", `exec ${moved} >>"$HOME/journal" 2>&1`), [], variables);
}

describe("mesos-logs", () => {
  const outputOf = (task: string) =>
    `var/lib/mesos/agent/slaves/S0/frameworks/F1/executors/${task}/runs/C1/stdout`;
  const kept = (line: string) => eventually(() => sandbox.read("journal").endsWith(`${line}\n`));

  beforeEach(() => sandbox.write("var/lib/mesos/logs/read", ""));

  it("follows old and new sandboxes, and saves its place when it is stopped", async () => {
    const web = sandbox.write(outputOf("web"), "one €\n");
    fs.symlinkSync("C1", web.replace("C1/stdout", "latest"));
    const { pid, ended } = start("mesos-logs");
    await kept("one €");
    fs.appendFileSync(web, "two\n");
    sandbox.write(outputOf("db"), "three\n");
    await kept("three");
    process.kill(pid, "SIGTERM");

    expect((await ended).code).toBe(0);
    expect(sandbox.read("journal")).toBe("web stdout | one €\nweb stdout | two\ndb stdout | three\n");
    expect(sandbox.read("var/lib/mesos/logs/read")).toMatch(/^12 S0\S+web\S+\n6 S0\S+db\S+\n$/);
  });

  it("frees the disk of old output, and leaves the length of the file", async () => {
    const written = `${`${"x".repeat(1023)}\n`.repeat((2 * RETAINED_BYTES) / 1024)}the last\n`;
    const path = sandbox.write(outputOf("web"), written);
    start("mesos-logs");
    await kept("the last");

    expect(fs.statSync(path).size).toBe(written.length);
    expect(fs.statSync(path).blocks * 512).toBeLessThan(1.1 * RETAINED_BYTES);
    expect(fs.readFileSync(path, "utf8").endsWith(written.slice(-RETAINED_BYTES))).toBe(true);
  });

  it("uses no link and no pipe, which a task could put in the place of its output", () => {
    fs.symlinkSync(sandbox.write("secret", "secret\n"), sandbox.path("link"));
    execFileSync("mkfifo", [sandbox.path("pipe")]);

    for (const path of [sandbox.path("link"), sandbox.path("pipe")]) {
      expect([nodeSandboxes.output(path), nodeSandboxes.read(path, 0, 6)]).toEqual([undefined, undefined]);
      nodeSandboxes.free(path, 6);
    }
    expect(sandbox.read("secret")).toBe("secret\n");
  });
});

describe("mesos-metrics", () => {
  /** The ports are fixed, so each run has a loopback address of its own. */
  const address = `127.${128 + (process.pid >> 16)}.${(process.pid >> 8) & 255}.${process.pid & 255}`;
  const send = (request: string) => text(connect(6781, address).end(request)).catch(() => "");
  const get = (path: string) => send(`GET ${path} HTTP/1.1\r\nHost: agent\r\n\r\n`);

  testWith("systemd-socket-activate", "starts at the first request, and outlives bad ones", async () => {
    await listen(
      http.createServer((_, response) => response.end('{"master/elected":1}')),
      5050,
      address,
    );
    sandbox.settings({ MASTERS: address, NODE_ADDRESS: address });
    start("mesos-metrics", { NODE_ADDRESS: address });
    await eventually(() => sandbox.read("journal").includes("Listening"));

    expect(await get("/secrets")).toMatch(/^HTTP\/1.1 404 Not Found/);
    expect([await send("GET /masters"), await get("x".repeat(20_000))]).toEqual(["", ""]);
    expect(await get("/masters")).toBe(
      "HTTP/1.1 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\nConnection: close\r\n\r\n" +
        `mesos_master_elected{master="${address}"} 1\nmesos_up{master="${address}"} 1\n`,
    );
  });
});

it("reads only a part of a long journal", async () => {
  const entry = `Wed 2026-12-23 10:00:00.123456 UTC [s=a;i=2]\n    MESSAGE=${"x".repeat(1000)}`;
  sandbox.command("journalctl", `yes '${entry}'`);
  const environment = { PATH: `${sandbox.path("bin")}:${process.env.PATH}` };
  const { entries, hasMore } = await readJournal(
    { run: (program, args) => nodeProcesses.run(program, args, { environment }) },
    "s=a;i=1",
  );

  expect([entries.length, hasMore]).toEqual([Math.floor(READ_BYTES / (entry.length + 1)), true]);
  expect(sandbox.calls("journalctl")[0]?.at(-1)).toBe("--after-cursor=s=a;i=1");
});

describe("a request", () => {
  it("goes only to a server that the machine trusts", async () => {
    const certificate = () => makeCertificate(["localhost"], sandbox.directory);
    const own = certificate();
    const port = await listen(https.createServer(own, (request, response) => request.pipe(response)));
    const post = (trusted: string) =>
      nodeWeb(sandbox.write("trusted.pem", trusted))({
        method: "POST",
        url: `https://127.0.0.1:${port}/`,
        headers: { host: "localhost" },
        body: "€",
        limitSec: 20,
      });

    expect(await post(own.cert)).toEqual({ ok: true, text: "€" });
    expect(await post(certificate().cert)).toEqual({
      ok: false,
      text: expect.stringContaining("certificate"),
    });
  });

  it.each<[string, number, http.RequestListener]>([
    ["status 404", 20, (_, response) => response.writeHead(404).end()],
    ["the answer is cut off", 20, (_, response) => response.write("half", () => response.socket?.end())],
    ["no answer within 0.1s", 0.1, () => undefined],
  ])("fails with: %s", async (words, limitSec, serve) => {
    const url = `http://127.0.0.1:${await listen(http.createServer(serve))}/`;

    expect(await nodeWeb("")({ method: "GET", url, limitSec })).toEqual({
      ok: false,
      text: expect.stringContaining(words),
    });
  });
});
