/**
 * Lets a browser reach a Mesos with TLS, without a certificate of its own. It is in front of the SOCKS proxy of ssh, and wraps
 * plain connections to the ports of Mesos in TLS. The links and redirects of the web UI name no scheme, so they keep working.
 *
 * @see https://www.rfc-editor.org/rfc/rfc1928
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import * as tls from "node:tls";
import { MESOS_AGENT_PORT, MESOS_MASTER_PORT } from "../../lib/contracts/ports";

const LOOPBACK = "127.0.0.1";
const MESOS_PORTS = [MESOS_MASTER_PORT, MESOS_AGENT_PORT];

/** First byte of a TLS handshake. */
const HANDSHAKE = 0x16;

/** A running proxy. */
export interface TlsProxy extends Disposable {
  /** The address, as `HOST:PORT`, at which ssh must serve SOCKS. Clients wait until it does. */
  readonly upstream: string;
}

/**
 * Serves SOCKS at a port of loopback.
 *
 * @param pem the key and certificate of a machine, and the certificate of the cluster's authority
 * @throws Error with the fix, if the port is taken
 */
export async function startTlsProxy(port: number, pem: string): Promise<TlsProxy> {
  const secureContext = tls.createSecureContext({ key: pem, cert: pem, ca: pem });
  const clients = new Set<Socket>();
  const server = await listening(port).catch(({ code }: NodeJS.ErrnoException) => {
    throw new Error(`cannot listen at localhost:${port} (${code}); choose another port with --port`);
  });
  const probe = await listening(0);
  const upstream = (probe.address() as AddressInfo).port;
  server.on("connection", (client) => {
    clients.add(client.on("close", () => clients.delete(client)).on("error", () => undefined));
    relay(client, upstream, secureContext).catch(() => client.destroy());
  });
  await once(probe.close(), "close");
  const close = (): void => {
    server.close();
    for (const client of clients) client.destroy();
  };
  return { upstream: `${LOOPBACK}:${upstream}`, [Symbol.dispose]: close };
}

async function listening(port: number): Promise<Server> {
  const server = createServer().listen(port, LOOPBACK);
  await once(server, "listening");
  return server;
}

/** ssh answers all messages of SOCKS. A client sends the next one only after the answer to the last. */
async function relay(client: Socket, port: number, secureContext: tls.SecureContext): Promise<void> {
  const ssh = await connectOnceOpen(client, port);
  const join = (other: Socket): void => {
    other.on("error", () => client.destroy()).pipe(client);
    client.on("close", () => other.destroy());
  };
  join(ssh);
  let request = await nextMessage(client);
  // Version 5 begins with a choice of logins.
  if (request[0] === 5) {
    ssh.write(request);
    request = await nextMessage(client);
  }
  ssh.write(request);
  const target = targetOf(request);
  if (!MESOS_PORTS.includes(target.port)) return void client.pipe(ssh);
  const first = await nextMessage(client);
  client.unshift(first);
  // A browser that has a certificate speaks TLS by itself.
  if (first[0] === HANDSHAKE) return void client.pipe(ssh);
  const secure = tls.connect({ socket: ssh.unpipe(client), host: target.host, secureContext });
  join(secure);
  client.pipe(secure);
}

/** ssh listens only once it has logged in. */
async function connectOnceOpen(client: Socket, port: number): Promise<Socket> {
  while (!client.destroyed) {
    const ssh = connect(port, LOOPBACK);
    if (await once(ssh, "connect").catch(() => false)) return ssh;
    await sleep(100);
  }
  throw new Error("the client has left");
}

function nextMessage(client: Socket): Promise<Buffer> {
  return new Promise((done) =>
    client
      .once("data", (message: Buffer) => {
        client.pause();
        done(message);
      })
      .resume(),
  );
}

/** The destination in a request of version 4 or 5. The machines of a cluster have IPv4 addresses, which may also come as a name. */
function targetOf(request: Buffer): { host: string; port: number } {
  const address = request.subarray(4, 8).join(".");
  if (request[0] === 4) {
    const [, name] = request.subarray(8).toString().split("\0");
    return { host: name || address, port: request.readUInt16BE(2) };
  }
  const host = request[3] === 3 ? request.subarray(5, -2).toString() : address;
  return { host, port: request.readUInt16BE(request.length - 2) };
}
