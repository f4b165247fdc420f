import type * as http from "node:http";
import * as path from "node:path";
import { text as textOf } from "node:stream/consumers";
import { respondAsAgent } from "../../../../mesos/http/agent-api";
import { readRequest, sendResponse } from "../../../../mesos/http/response";
import { authenticate, Credential } from "../../../../mesos/http/basic-auth";
import type { StatusUpdate } from "../../../../mesos/status-update";
import { sendLine } from "../../wire/json-lines";
import { allowed, May } from "../acls";
import { json, shownFlags } from "../response";
import { EXECUTOR_PATHS, ExecutorHello } from "../executor/settings";
import { LogFile } from "../log-file";
import { log } from "../program";
import type { Agent } from "./agent";

/** Answers HTTP requests to an agent, and holds the connections of its executors. */
export function agentListener(agent: Agent, credentials: readonly Credential[]): http.RequestListener {
  const logFile = new LogFile("slave", agent.flags.external_log_file);
  return (request, response) => {
    respond(agent, credentials, logFile, request, response).catch((error: Error) => {
      log("W", "process.cpp:2740", `Failed to answer ${request.url}: ${error.message}`);
      response.writeHead(500).end(error.message);
    });
  };
}

async function respond(
  agent: Agent,
  credentials: readonly Credential[],
  logFile: LogFile,
  request: http.IncomingMessage,
  response: http.ServerResponse,
) {
  const url = new URL(request.url ?? "/", "http://agent");
  if (url.pathname === EXECUTOR_PATHS.register) return executor(agent, request, response);
  if (url.pathname === EXECUTOR_PATHS.update) {
    const { container, update } = JSON.parse(await textOf(request)) as {
      container: string;
      update: StatusUpdate;
    };
    agent.update(container, update);
    return void response.writeHead(202).end();
  }
  const requested = url.pathname.replace(/^\/slave\(1\)(?=\/)/, "");
  if (requested === "/health") return void response.writeHead(200).end();
  const principal = authenticate(request, credentials);
  if (agent.flags.authenticate_http_readonly && principal === undefined) {
    return void response.writeHead(401, { "WWW-Authenticate": 'Basic realm="mesos-agent-readonly"' }).end();
  }
  const may = allowed(agent.flags.acls, principal);
  if (logFile.isRequested(url)) return logFile.send(response, may);
  if (!mayGet(agent, requested, url.searchParams, may)) return void response.writeHead(403).end();
  if (["/state", "/api/v1"].includes(requested) && agent.link === undefined) {
    return void response.writeHead(503).end("Agent has not finished recovery");
  }
  if (requested === "/flags") return json(response, { flags: shownFlags(agent.flags) });
  if (requested === "/monitor/statistics") return json(response, agent.statistics);
  const seen = { ...agent.view, ...agent.frameworks(may) };
  const locate = (inside: string) => path.join(agent.sandboxes, inside);
  sendResponse(response, respondAsAgent(await readRequest(request), seen, locate));
}

/**
 * Whether a GET request is allowed. An agent no longer knows the user of a framework that has ended, so its sandboxes are open
 * only to principals who may access those of any user.
 */
function mayGet(agent: Agent, path: string, query: URLSearchParams, may: May): boolean {
  if (path === "/flags") return may("view_flags");
  if (["/metrics/snapshot", "/monitor/statistics"].includes(path)) return may("get_endpoints", path);
  const [, framework] = /^\/frameworks\/([^/]+)\//.exec(query.get("path") ?? "") ?? [];
  return framework === undefined || may("access_sandboxes", agent.userOf(framework));
}

async function executor(agent: Agent, request: http.IncomingMessage, response: http.ServerResponse) {
  const hello = JSON.parse(await textOf(request)) as ExecutorHello;
  if (!agent.connect(hello, (message) => sendLine(response, message)))
    return void response.writeHead(404).end();
  response.writeHead(200);
  response.flushHeaders();
}
