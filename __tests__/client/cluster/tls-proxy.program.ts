import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { startTlsProxy, type TlsProxy } from "../../../client/cluster/tls-proxy";
import { freePort } from "../../support/free-port";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const MASTER = "192.0.2.4";
const PAGE = "x".repeat(1_000_000);

const { directory, remove } = temporaryDirectory();
const file = join(directory, "tls.pem");
const servers: Server[] = [];
let pem: string;
let port: number;
let proxy: TlsProxy;

async function serve(server: Server, at = 0): Promise<number> {
  servers.push(server.listen(at, "127.0.0.1"));
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

/** Answers SOCKS as ssh does, but forwards every address to a server of this test: that of Mesos, or another for port 80. */
async function asSsh(client: Socket, mesos: number, other: number): Promise<void> {
  const read = async () => ((await once(client, "data")) as [Buffer])[0];
  let request = await read();
  const isOld = request[0] === 4;
  if (!isOld) {
    client.write(Buffer.from([5, 0]));
    request = await read();
  }
  const target = connect(
    request.readUInt16BE(isOld ? 2 : request.length - 2) === 80 ? other : mesos,
    "127.0.0.1",
  );
  client.write(Buffer.from(isOld ? [0, 90, 0, 0, 0, 0, 0, 0] : [5, 0, 0, 1, 0, 0, 0, 0, 0, 0]));
  for (const socket of [client, target]) socket.on("error", () => undefined);
  client.pipe(target).pipe(client);
}

/** The page, or nothing if curl fails. */
function get(url: string, socks = "--socks5", ...more: string[]): Promise<string> {
  const args = ["--silent", "--noproxy", "", socks, `localhost:${port}`, ...more, url];
  return new Promise((done) => execFile("curl", args, (_, stdout) => done(stdout)));
}

beforeAll(async () => {
  const subject = ["-subj", "/CN=master", "-addext", `subjectAltName=IP:${MASTER}`];
  const args = ["req", "-x509", "-newkey", "rsa:2048", "-noenc", "-keyout", "-", ...subject];
  pem = execFileSync("openssl", args, { stdio: "pipe", encoding: "utf8" });
  writeFileSync(file, pem);
  const options = { key: pem, cert: pem, ca: pem, requestCert: true };
  const mesos = await serve(https.createServer(options, (_, response) => response.end(PAGE)));
  const other = await serve(http.createServer((_, response) => response.end("plain")));
  port = await freePort();
  proxy = await startTlsProxy(port, pem);
  const ssh = createServer((client) => void asSsh(client, mesos, other));
  await serve(ssh, Number(proxy.upstream.split(":")[1]));
});
afterAll(() => {
  proxy[Symbol.dispose]();
  for (const server of servers) server.close();
  remove();
});

describe("the proxy of console on a cluster with TLS", () => {
  it.each([
    ["--socks5", 5050],
    ["--socks5-hostname", 5051],
    ["--socks4", 5050],
    ["--socks4a", 5051],
  ])("adds TLS and the certificate for a client with %s, at port %d", async (socks, mesosPort) => {
    expect(await get(`http://${MASTER}:${mesosPort}/state`, socks)).toHaveLength(PAGE.length);
  });

  it("sends nothing to a machine whose certificate has another address", async () => {
    expect(await get("http://192.0.2.5:5050/state")).toBe("");
  });

  it("leaves other ports as they are, and clients that speak TLS themselves", async () => {
    const own = ["--cacert", file, "--cert", file];

    expect(await get(`http://${MASTER}/`)).toBe("plain");
    expect(await get(`https://${MASTER}:5050/state`, "--socks5", ...own)).toHaveLength(PAGE.length);
  });

  it("names the fix if its port is taken", async () => {
    await expect(startTlsProxy(port, pem)).rejects.toThrow(
      `cannot listen at localhost:${port} (EADDRINUSE); choose another port with --port`,
    );
  });
});
