import type { IncomingMessage, ServerResponse } from "node:http";
import { type ApiResponse, sendResponse } from "../../../simulation/mesos/http/response";
import { assetResponse, isAsset, WEBUI_DIR } from "../../../simulation/mesos/http/assets";
import { respondAsMaster } from "../../../simulation/mesos/http/master-api";
import type { AgentOrder } from "../../../simulation/mesos/running-cluster";
import { RunningTasks } from "../isolation/running-tasks";
import { MASTER } from "../launcher/bench-mesos";
import type { Requests } from "./figures";

/** By this login the measured agent's requests are known. */
export const AGENT_LOGIN = "agent:bench";

/** The simulated Mesos with `/assets`. It counts the requests for those and for `/state`. */
export class CountingMesos extends RunningTasks {
  /** The master's folder `run`, into which the assets point. */
  run = "";
  /** When it was told to end each task, in milliseconds since 1970. */
  readonly ended: number[] = [];
  private readonly ending = new Set<string>();
  private seen: Omit<Requests, "perSec">[] = [];
  private readonly sockets = new WeakSet<object>();
  private readonly states = new WeakMap<object, ApiResponse>();

  /** The requests while something happens, as if all agents asked like the measured one. */
  async requestsDuring(action: () => Promise<unknown>): Promise<Requests[]> {
    const begin = performance.now();
    this.seen = [];
    await action();
    const seconds = (performance.now() - begin) / 1000;
    const kinds = new Map<string, Requests>();
    for (const one of this.seen) {
      const key = `${one.path} ${one.isOfAgents} ${one.isReusing}`;
      // Only the few agents that a change concerns fetch their own rules again.
      const askers = one.isOfAgents && !/\/[\d.]+$/.test(one.path) ? this.state.agents.length : 1;
      kinds.set(key, { ...one, perSec: (kinds.get(key)?.perSec ?? 0) + askers / seconds });
    }
    return [...kinds.values()];
  }

  protected override order(order: AgentOrder): void {
    // The master sends the shutdown of a framework to every agent.
    if (order.kind !== "launch" && !this.ending.has(order.framework)) {
      this.ending.add(order.framework);
      this.ended.push(Date.now());
    }
    super.order(order);
  }

  protected override async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url: path = "", socket, headers } = request;
    if (!isAsset(path) && !/^(?:\/master)?\/state(?:\.json)?$/.test(path))
      return super.respond(request, response);
    const answer = isAsset(path) ? assetResponse(path, (file) => this.locate(file)) : this.stateResponse();
    const isOfAgents = headers.authorization === `Basic ${btoa(AGENT_LOGIN)}`;
    this.seen.push({
      path,
      isOfAgents,
      isReusing: this.sockets.has(socket),
      bytes: answer.body?.length ?? 0,
    });
    this.sockets.add(socket);
    sendResponse(response, answer);
  }

  private locate(file: string): string {
    const ours = `${WEBUI_DIR}/assets/cdktf-mesos`;
    return file
      .replace(`${ours}/`, `${this.run}/mesos-routes/public/`)
      .replace(`${ours}-`, `${this.run}/cdktf-mesos/`);
  }

  /** It is built once for each state, to leave the processors to the measured programs. */
  private stateResponse(): ApiResponse {
    const { state } = this;
    const answer =
      this.states.get(state) ??
      respondAsMaster(
        { method: "GET", url: "/state", body: "" },
        { state, address: MASTER, now: Date.now() / 1000 },
      );
    this.states.set(state, answer);
    return answer;
  }
}
