/**
 * An ssh-agent that offers chosen keys of other agents. Terraform can use only one agent, tries all its keys, and forwards it to every
 * machine.
 *
 * @see https://datatracker.ietf.org/doc/draft-miller-ssh-agent/
 */
import { once } from "node:events";
import * as fs from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { field } from "./private-key";
import type { AgentKey } from "./user-agents";

const [FAILURE, REQUEST_IDENTITIES, IDENTITIES_ANSWER, SIGN_REQUEST] = [5, 11, 12, 13];

/** No message is longer. */
const MOST_BYTES = 256 * 1024;

/** The folders with the sockets of this process. */
const folders: string[] = [];

/**
 * Starts the agent in this process, which it does not keep alive.
 *
 * @returns its socket, which only this user can reach
 */
export async function startRelay(keys: readonly AgentKey[]): Promise<string> {
  // Not in TMPDIR: the path of a socket has at most 104 bytes.
  const folder = fs.mkdtempSync("/tmp/cdktf-mesos-agent-");
  if (folders.length === 0) process.once("exit", removeFolders);
  folders.push(folder);
  const socket = `${folder}/socket`;
  const server = createServer((client) => void serve(client.unref(), keys).catch(() => client.destroy()));
  await once(server.listen(socket).unref(), "listening");
  return socket;
}

function removeFolders(): void {
  for (const folder of folders) fs.rmSync(folder, { recursive: true, force: true });
}

async function serve(client: Socket, keys: readonly AgentKey[]): Promise<void> {
  for await (const request of messages(client)) client.write(field(await respond(request, keys)));
}

async function respond(request: Buffer, keys: readonly AgentKey[]): Promise<Buffer> {
  if (request[0] === REQUEST_IDENTITIES) {
    const head = Buffer.of(IDENTITIES_ANSWER, 0, 0, 0, 0);
    head.writeUInt32BE(keys.length, 1);
    return Buffer.concat([head, ...keys.flatMap(({ blob, comment }) => [field(blob), field(comment)])]);
  }
  const key = keys.find(({ blob }) => request.indexOf(field(blob)) === 1);
  if (request[0] === SIGN_REQUEST && key !== undefined) {
    const agent = connect(key.socket).unref();
    agent.write(field(request));
    for await (const signature of messages(agent)) return signature;
  }
  return Buffer.of(FAILURE);
}

/** The messages of a connection, without their lengths. It is closed when the reader stops. */
async function* messages(socket: Socket): AsyncGenerator<Buffer> {
  let rest = Buffer.alloc(0);
  for await (const chunk of socket) {
    rest = Buffer.concat([rest, chunk as Buffer]);
    if (rest.length > MOST_BYTES) return;
    while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
      const end = 4 + rest.readUInt32BE();
      yield rest.subarray(4, end);
      rest = rest.subarray(end);
    }
  }
}
