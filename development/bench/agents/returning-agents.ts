/**
 * Fills a real master with the large cluster. Each agent sends only the message with which it would return after an election.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/messages/messages.proto `ReregisterSlaveMessage`, and `mesos.proto` for its parts
 */
import { createServer } from "node:net";
import type { Agent, Task } from "../../../simulation/mesos/cluster-state";
import { AGENT_PORT, MASTER_PORT } from "../../../simulation/mesos/http/mesos-release";
import { largeCluster, PORT } from "../large-cluster";
import { MASTER } from "../launcher/bench-mesos";

/** A message of Protocol Buffers, by the numbers of its fields. */
interface Message {
  readonly [field: number]: Value | readonly Value[];
}
type Value = number | string | Float64Array | Message;

const varint = (value: number): number[] =>
  value < 128 ? [value] : [(value & 127) | 128, ...varint(value >> 7)];

function encode(message: Message): Buffer {
  const field = (tag: number, value: Value): number[] => {
    if (typeof value === "number") return [...varint(tag), ...varint(value)];
    if (value instanceof Float64Array) return [...varint(tag | 1), ...new Uint8Array(value.buffer)];
    const bytes = typeof value === "string" ? Buffer.from(value) : encode(value);
    return [...varint(tag | 2), ...varint(bytes.length), ...bytes];
  };
  return Buffer.from(
    Object.entries(message).flatMap(([number, values]) =>
      [values].flat().flatMap((one) => field(Number(number) << 3, one)),
    ),
  );
}

const resources = (amounts: Record<string, number>): Message[] =>
  Object.entries(amounts).map(([name, value]) => ({ 1: name, 2: 0, 3: { 1: Float64Array.of(value) } }));

function taskMessage({ info, framework, agent, container, statuses }: Task): Message {
  const id = { 1: info.task_id.value };
  const network = { 5: { 1: 1, 2: statuses[0]?.container?.address ?? "" }, 6: "weave" };
  // The states 0 and 1 are "starting" and "running".
  const updates = statuses.map(({ at }, state) => ({
    1: id,
    2: state,
    6: Float64Array.of(at),
    8: 1,
    13: { 1: network, 4: { 1: container } },
  }));
  const labels = { 1: (info.labels?.labels ?? []).map(({ key, value = "" }) => ({ 1: key, 2: value })) };
  const discovery = { 1: 2, 2: info.name, 6: { 1: { 1: PORT } } };
  const containerInfo = {
    1: 2,
    4: info.name,
    5: { 1: { 1: 2, 3: { 1: `example/${info.name}:1.0.0` } } },
    7: { 6: "weave" },
  };
  const healthCheck = { 1: { 1: PORT, 2: "/health" }, 8: 2 };
  return {
    1: info.name,
    2: id,
    3: { 1: framework },
    5: { 1: agent },
    6: 1,
    7: resources({ cpus: 0.2, mem: 256 }),
    8: updates,
    11: labels,
    12: discovery,
    13: containerInfo,
    15: healthCheck,
  };
}

function returnMessage({ id, address }: Agent, task: Task): Message {
  const agent = { 1: address, 3: resources({ cpus: 2, mem: 6144, disk: 20000 }), 6: { 1: id }, 7: 1 };
  const framework = { 1: "root", 2: "mesos-execute instance", 3: { 1: task.framework }, 5: 1 };
  return { 2: agent, 3: taskMessage(task), 6: "1.11.0", 8: framework };
}

export async function returnAgents(): Promise<void> {
  // The master keeps a connection to each agent.
  createServer((socket) => socket.on("error", () => undefined).resume()).listen(AGENT_PORT);
  for (const { agent, framework } of largeCluster()) {
    await fetch(`http://${MASTER}:${MASTER_PORT}/master/mesos.internal.ReregisterSlaveMessage`, {
      method: "POST",
      headers: { "Libprocess-From": `slave(1)@${agent.address}:${AGENT_PORT}` },
      body: encode(returnMessage(agent, framework.tasks[0] as Task)),
    });
  }
}
