import * as dgram from "node:dgram";
import * as net from "node:net";
import * as packet from "dns-packet";
import { attempt } from "../../../lib/contracts/attempt";
import type { DnsConfig } from "./config";
import type { Records } from "./records";

const RESOLVER_PORT = 53;
export const NXDOMAIN = 3;
const SERVFAIL = 2;

/** Answers queries for its own domain and its records, and forwards all others, over UDP and TCP. */
export function serveDns(config: DnsConfig, records: () => Records, failed: (error: Error) => void): void {
  const { listener, port } = config;
  const udp = dgram.createSocket("udp4");
  udp.on("error", failed);
  udp.on("message", (message, { address, port: from }) => {
    void respond(config, records(), message).then((answer) => answer && udp.send(answer, from, address));
  });
  udp.bind(port, listener);
  const tcp = net.createServer((socket) =>
    answerOverTcp(socket, (query) => respond(config, records(), query)),
  );
  tcp.on("error", failed);
  tcp.listen(port, listener);
}

/** Answers the queries on a TCP connection in their order. Each is a message after two bytes with its length. */
export function answerOverTcp(
  socket: net.Socket,
  answerTo: (query: Buffer) => Promise<Buffer | undefined>,
): void {
  let received = Buffer.alloc(0);
  let answered = Promise.resolve();
  socket.on("error", () => socket.destroy());
  socket.on("data", (data: Buffer) => {
    received = Buffer.concat([received, data]);
    while (received.length >= 2 && received.length >= 2 + received.readUInt16BE()) {
      const end = 2 + received.readUInt16BE();
      const message = received.subarray(2, end);
      received = received.subarray(end);
      answered = answered.then(async () => {
        const answer = await answerTo(message);
        if (answer === undefined) return void socket.destroy();
        const length = Buffer.alloc(2);
        length.writeUInt16BE(answer.length);
        socket.write(Buffer.concat([length, answer]));
      });
    }
  });
}

/** The answer to a query; undefined if it cannot be read. */
export async function respond(
  config: DnsConfig,
  records: Records,
  message: Buffer,
): Promise<Buffer | undefined> {
  const query = decode(message);
  const [question] = query?.questions ?? [];
  if (query === undefined || question === undefined) return undefined;
  const name = question.name.toLowerCase().replace(/\.$/, "");
  const addresses = records.get(name);
  if (addresses === undefined && name !== config.domain && !name.endsWith(`.${config.domain}`)) {
    return forward(config, message, query);
  }
  if (question.type === "SOA" && name === config.domain) return encode(query, [authority(config)], 0);
  if (addresses === undefined || addresses.length === 0) return encode(query, [], NXDOMAIN);
  const answers = question.type === "A" ? addresses : [];
  return encode(
    query,
    answers.map((data) => ({ type: "A", name: question.name, ttl: config.ttl, data })),
    0,
  );
}

/** The SOA record of the domain. */
function authority({ domain, ttl, SOAMname: mname, SOARname: rname }: DnsConfig): packet.Answer {
  return { type: "SOA", name: domain, ttl, data: { mname, rname } };
}

/** Forwards a query to the resolvers, one after another, until one answers. */
async function forward(
  { resolvers, timeout }: DnsConfig,
  message: Buffer,
  query: packet.Packet,
): Promise<Buffer | undefined> {
  for (const resolver of resolvers) {
    const answer = await queryResolver(resolver, message, timeout * 1000);
    if (answer !== undefined) return answer;
  }
  return encode(query, [], SERVFAIL);
}

function queryResolver(resolver: string, message: Buffer, timeoutMs: number): Promise<Buffer | undefined> {
  const [host = "", port = String(RESOLVER_PORT)] = resolver.split(":");
  return new Promise((resolve) => {
    const socket = dgram.createSocket("udp4");
    const done = (answer?: Buffer) => {
      clearTimeout(timer);
      socket.close();
      resolve(answer);
    };
    const timer = setTimeout(done, timeoutMs);
    socket.once("error", () => done());
    socket.once("message", done);
    socket.send(message, Number(port), host);
  });
}

/** Reads a message; undefined if it is damaged. */
export function decode(message: Buffer): packet.Packet | undefined {
  return attempt(() => packet.decode(message));
}

/** The answer to a query, with a response code. */
export function encode({ id, questions }: packet.Packet, answers: packet.Answer[], code: number): Buffer {
  const flags = packet.AUTHORITATIVE_ANSWER | packet.RECURSION_DESIRED | packet.RECURSION_AVAILABLE | code;
  return packet.encode({ type: "response", id, flags, questions, answers });
}
