import { MESOS_MASTER_PORT } from "../../../lib/contracts/ports";
import { parseJson } from "../model/definition";
import { type GetTasks, hostOf, type MasterState, type SchedulerEvent } from "../model/mesos-json";
import { callMesos, type HttpResponse, type HttpRequest, sendToMesos } from "./mesos-http";
import { oneAtATime } from "./one-at-a-time";
import type { Host, Mesos, Subscription, SubscriptionListener } from "./ports";

const SCHEDULER_PATH = "/api/v1/scheduler";
const GET_TASKS = { path: "/api/v1", as: "operator", body: { type: "GET_TASKS" } } as const;

type Machine = Pick<Host, "files" | "paths" | "address">;

/**
 * The real Mesos.
 *
 * @param addresses those of the masters; by default, those with which the launcher was installed
 */
export function nodeMesos(host: Machine, addresses?: readonly string[]): Mesos {
  /** The master that answered last. It is asked first, because each one that is switched off costs two seconds. */
  let leader: string | undefined;
  const masters = (): string[] => (addresses ? endpointsOf(addresses, leader) : mastersOf(host, leader));
  const query = async (request: HttpRequest): Promise<string | undefined> =>
    bodyOf(await callMesos(host, request))?.toString();
  const queryLeader = async (request: Omit<HttpRequest, "endpoint">): Promise<Buffer | undefined> => {
    const [queue, queried] = [masters(), new Set<string>()];
    for (let endpoint = queue.shift(); endpoint !== undefined; endpoint = queue.shift()) {
      if (queried.has(endpoint)) continue;
      queried.add(endpoint);
      const response = await callMesos(host, { ...request, endpoint });
      // Masters that a redirect names belong to the cluster, so they get the password too.
      if (response?.redirect !== undefined) queue.unshift(response.redirect);
      const body = bodyOf(response);
      if (body === undefined) continue;
      leader = endpoint;
      return body;
    }
    leader = undefined;
    return undefined;
  };
  const tasksIn = (text: string | undefined): GetTasks | undefined => {
    const response = parseJson<{ get_tasks?: GetTasks }>(text);
    return response && (response.get_tasks ?? {});
  };
  /** The answer from which each state was parsed. */
  const bodies = new WeakMap<MasterState, Buffer>();
  return {
    masters,
    async state(last) {
      const likely = last && bodies.get(last);
      const body = await queryLeader({ path: "/state", as: "operator", likely });
      if (body === undefined) return undefined;
      if (body === likely) return last;
      const state = parseJson<MasterState>(body.toString());
      if (state instanceof Object) bodies.set(state, body);
      return state;
    },
    tasks: async () => tasksIn((await queryLeader(GET_TASKS))?.toString()),
    // An agent serves requests one at a time, even those that have timed out. With one for each task, all could time out for ever.
    agentState: oneAtATime(async (endpoint) =>
      parseJson(await query({ endpoint, path: "/state", as: "operator" })),
    ),
    agentTasks: async (endpoint) => tasksIn(await query({ endpoint, ...GET_TASKS })),
    read: (endpoint, path) => query({ endpoint, path, as: "operator" }),
    async tearDown(endpoint, framework) {
      const body = `frameworkId=${encodeURIComponent(framework)}`;
      return (await query({ endpoint, path: "/teardown", as: "launcher", body })) !== undefined;
    },
    async changeAgent(type, agent, fields) {
      const body = { type, [type.toLowerCase()]: { agent_id: { value: agent }, ...fields } };
      return (await queryLeader({ path: "/api/v1", as: "launcher", body })) !== undefined;
    },
    subscribe: (endpoint, call, to) => subscribe(host, endpoint, call, to),
  };
}

function bodyOf(response: HttpResponse | undefined): Buffer | undefined {
  return response !== undefined && response.status >= 200 && response.status < 300
    ? response.body
    : undefined;
}

/** `etc/master` has the address of one master, or that of ZooKeeper, which runs on the same machines as the masters. */
function mastersOf({ files, paths, address }: Machine, leader: string | undefined): string[] {
  const url = files.read(`${paths.root}/etc/master`)?.trim() ?? "";
  if (!url.startsWith("zk://")) return [url.replace(/^master@/, "")];
  const servers = url.replace(/^zk:\/\/(?:[^/]*@)?([^/]*).*$/, "$1").split(",");
  const hosts = [address, ...servers.map(hostOf)].filter((one) => one !== "");
  return endpointsOf(hosts, leader);
}

function endpointsOf(hosts: readonly string[], leader: string | undefined): string[] {
  return [
    ...new Set([
      ...(leader === undefined ? [] : [leader]),
      ...hosts.map((one) => `${one}:${MESOS_MASTER_PORT}`),
    ]),
  ];
}

function subscribe(host: Machine, endpoint: string, call: object, to: SubscriptionListener): Subscription {
  const request = { endpoint, path: SCHEDULER_PATH, as: "launcher" } as const;
  const sent = sendToMesos(host, { ...request, body: call });
  let isOpen = true;
  let stream = "";
  const close = (): void => {
    isOpen = false;
    sent.destroy();
  };
  const end = (): void => {
    if (!isOpen) return;
    close();
    to.closed();
  };
  sent.on("error", end).on("response", (response) => {
    response.on("error", end).on("aborted", end).on("end", end);
    if (response.statusCode !== 200) return end();
    stream = String(response.headers["mesos-stream-id"]);
    response.on(
      "data",
      recordReader((event) => isOpen && to.event(event)),
    );
  });
  return {
    close,
    async call(body) {
      const response = await callMesos(host, { ...request, body, headers: { "Mesos-Stream-Id": stream } });
      return bodyOf(response) !== undefined;
    },
  };
}

/**
 * Reads events in JSON, each after a line with its length in bytes.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/docs/recordio.md
 */
export function recordReader(onEvent: (event: SchedulerEvent) => unknown): (chunk: Buffer) => void {
  let rest: Buffer | undefined;
  return (chunk) => {
    let bytes = rest === undefined ? chunk : Buffer.concat([rest, chunk]);
    for (let head = bytes.indexOf("\n"); head >= 0; head = bytes.indexOf("\n")) {
      const end = head + 1 + (Number(bytes.toString("latin1", 0, head)) || 0);
      if (end > bytes.length) break;
      const event = parseJson<SchedulerEvent>(bytes.toString("utf8", head + 1, end));
      bytes = bytes.subarray(end);
      if (event !== undefined) onEvent(event);
    }
    // An empty part would keep the whole chunk in memory.
    rest = bytes.length > 0 ? bytes : undefined;
  };
}
