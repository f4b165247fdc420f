import * as fs from "node:fs";
import * as http from "node:http";
import * as net from "node:net";
import * as path from "node:path";
import { attempt } from "../../../../lib/contracts/attempt";
import { respondAsAgent } from "../../../mesos/http/agent-api";
import {
  ApiResponse,
  ApiRequest,
  jsonResponse,
  NOT_FOUND,
  readRequest,
  sendResponse,
} from "../../../mesos/http/response";
import { assetResponse, isAsset, WEBUI_DIR } from "../../../mesos/http/assets";
import { agentFrameworksJson } from "../../../mesos/http/executor-json";
import { respondAsMaster } from "../../../mesos/http/master-api";
import { isLive, tasksOn } from "../../../mesos/cluster-state";
import { AGENT_PORT, MASTER_PORT } from "../../../mesos/http/mesos-release";
import { serveSubscription } from "../../../mesos/http/scheduler-api";
import type { Machine } from "../../machine";
import { hostPath } from "../../machine-path";
import { PROTECTION } from "../../task-network/agent-program";
import type { Cluster } from "../cluster";
import { WORK_DIRECTORY } from "../container";
import { isAllowed, UNAUTHORIZED } from "./operator-login";

/** Ports on which masters and agents answer. */
export const API_PORTS = [MASTER_PORT, AGENT_PORT];

/** The file of an agent into which the real `follow-reboots` copies the refused connections. */
const REPORT_PATH = "/files/download?path=/slave/log";

/**
 * Answers one machine's HTTP requests to the masters and agents of its cluster.
 *
 * A machine's network routes every address back to the machine, so this server answers for the owner of the address
 * that was called. It refuses connections to an address without an owner.
 */
export class ApiServer {
  private readonly sockets = new Set<net.Socket>();
  private readonly server: http.Server;

  /**
   * Starts to answer on the machine's listeners.
   *
   * @param machine booted with `API_PORTS`
   * @param alone whether it is a cluster of its own, which answers at every address
   */
  constructor(
    private readonly machine: Machine,
    private readonly cluster: Cluster,
    private readonly alone: boolean,
  ) {
    this.server = http.createServer((request, response) => {
      this.serve(request, response).catch(() => response.destroy());
    });
    for (const port of API_PORTS) machine.listener(port)?.on("connection", this.accept);
  }

  /** Stops answering and closes every connection. */
  public close(): void {
    for (const port of API_PORTS) this.machine.listener(port)?.off("connection", this.accept);
    for (const socket of this.sockets) socket.destroy();
  }

  private readonly accept = (socket: net.Socket): void => {
    socket.on("error", () => socket.destroy());
    if (!this.isThere(socket)) return void socket.resetAndDestroy();
    this.sockets.add(socket);
    socket.once("close", () => this.sockets.delete(socket));
    this.server.emit("connection", socket);
  };

  private isThere(socket: net.Socket): boolean {
    const address = this.owner(socket);
    const { up } = this.cluster.state;
    return socket.localPort === MASTER_PORT
      ? up.some((master) => master.address === address)
      : this.cluster.agentAt(address) !== undefined;
  }

  private owner({ localAddress = "" }: net.Socket): string {
    const isSelf = this.alone || localAddress.startsWith("127.");
    return isSelf ? this.machine.address : localAddress;
  }

  private async serve(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    const { socket, url = "/", headers } = request;
    const apiRequest = await readRequest(request);
    const address = this.owner(socket);
    if (socket.localPort === MASTER_PORT && isAsset(url))
      return sendResponse(response, this.asset(url, address));
    if (!isAllowed(this.machine.root, url, headers.authorization))
      return sendResponse(response, UNAUTHORIZED);
    if (socket.localPort !== MASTER_PORT) return sendResponse(response, this.asAgent(apiRequest, address));
    await this.silenceOver(socket);
    if (url === "/flags") return sendResponse(response, jsonResponse({ flags: { webui_dir: WEBUI_DIR } }));
    const apiResponse = this.asMaster(apiRequest, address);
    if (apiResponse.subscription === undefined) return sendResponse(response, apiResponse);
    // a caller that gave up during a silence would stay connected forever
    if (!socket.destroyed) serveSubscription(this.cluster, apiResponse.subscription, response);
  }

  private asset(url: string, address: string): ApiResponse {
    const root = this.cluster.nodes.get(address)?.machine.root;
    // a machine's /usr/local is the folder "local" in its root
    return root === undefined
      ? NOT_FOUND
      : assetResponse(url, (file) => hostPath(root, file.replace(/^\/usr/, "")));
  }

  private asMaster(request: ApiRequest, address: string): ApiResponse {
    const { state, rules } = this.cluster;
    const response = respondAsMaster(request, { state, name: rules.name, address, now: Date.now() / 1000 });
    if (response.event) this.cluster.happen(response.event);
    return response;
  }

  private asAgent(request: ApiRequest, address: string): ApiResponse {
    const agent = this.cluster.state.agents.find((other) => other.address === address);
    const machine = this.cluster.agentAt(address);
    if (agent === undefined || machine === undefined) return NOT_FOUND;
    if (request.url === "/monitor/statistics") return jsonResponse(this.cluster.statisticsOn(machine));
    if (request.url === REPORT_PATH) {
      const body = attempt(() => fs.readFileSync(`${machine.root}${PROTECTION}/refused`));
      return body === undefined ? NOT_FOUND : { status: 200, body };
    }
    const running = tasksOn(this.cluster.state, agent.id).filter(isLive);
    const frameworks = [
      ...agentFrameworksJson(this.cluster.state, agent.id),
      ...this.cluster.endingOn(machine),
    ];
    const tasks = this.cluster.memoryOf(machine);
    const view = { ...agent, frameworks, tasks, running: running.map(({ resources }) => resources) };
    return respondAsAgent(request, view, (inside) =>
      hostPath(machine.root, path.posix.join(WORK_DIRECTORY, inside)),
    );
  }

  /** Waits while the masters are silent. They accept requests meanwhile and answer them afterwards. */
  private async silenceOver(socket: net.Socket): Promise<void> {
    const leftMs = this.cluster.state.silentUntil * 1000 - Date.now();
    if (leftMs <= 0) return;
    const { promise, resolve } = Promise.withResolvers();
    const timer = setTimeout(resolve, leftMs);
    socket.once("close", resolve);
    await promise;
    clearTimeout(timer);
  }
}
