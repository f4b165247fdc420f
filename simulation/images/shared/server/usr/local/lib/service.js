/** A service of Sock Shop as an HTTP server, which really asks those it depends on. */
const http = require("node:http");
const { Crash } = require("./front-end");
const { Metrics, hasMetrics } = require("./metrics");
const { prepare, routesOf } = require("./shop");

const TIMEOUT_MS = 10_000;

/** Whatever it answers; as new connections, so that one that has gone is noticed. */
function send(url, { method, headers, from }) {
  return new Promise((resolve, reject) => {
    const request = http.request(url, { method, headers, agent: false, timeout: TIMEOUT_MS }, resolve);
    request.on("timeout", () => request.destroy(new Error("no answer")));
    request.on("error", reject);
    if (typeof from === "string") request.end(from);
    else from.pipe(request);
  });
}

/** The parsed value if the text is JSON, and otherwise the text. */
async function bodyOf(message) {
  const chunks = [];
  for await (const chunk of message) chunks.push(chunk);
  const text = Buffer.concat(chunks).toString();
  return /json/.test(message.headers["content-type"] ?? "") && text !== "" ? JSON.parse(text) : text;
}

/** @returns how this service asks others: ask("carts GET /carts/1/items") */
function asker(service, hosts) {
  return async (call, body, headers = {}) => {
    const [name, method, path] = call.split(" ");
    const json = { "content-type": "application/json", "user-agent": service, ...headers };
    const options = { method, headers: json, from: body === undefined ? "" : JSON.stringify(body) };
    const answer = await send(`http://${hosts.get(name)}${path}`, options).catch(({ message }) => {
      throw new Error(`${name}: ${message}`);
    });
    return { status: answer.statusCode, body: await bodyOf(answer) };
  };
}

/** The route of a request with its pattern, and the `:id` in its path. */
function routeOf(routes, { method, url }) {
  const asked = `${method} ${url.split("?")[0]}`;
  for (const [pattern, route] of Object.entries(routes)) {
    const match = new RegExp(`^${pattern.replaceAll(".", "\\.").replace(/:\w+/, "([^/]+)")}$`).exec(asked);
    if (match !== null) return { route, pattern, id: match[1] };
  }
  return { route: async () => [404, `404 page not found: ${asked}`] };
}

function cookiesOf({ cookie = "" }) {
  return Object.fromEntries(cookie.split("; ").map((pair) => pair.split("=")));
}

async function answer(routes, ask, request, response) {
  const { route, id } = routeOf(routes, request);
  const { authorization } = request.headers;
  const cookies = cookiesOf(request.headers);
  const body = (await bodyOf(request)) || {};
  const query = new URLSearchParams(request.url.split("?")[1]);
  const [status, said, headers = {}] = await route({ ask, id, query, authorization, cookies, body });
  const type = typeof said === "string" ? "text/html" : "application/json";
  response.writeHead(status, { "content-type": type, ...headers });
  response.end(typeof said === "string" ? said : JSON.stringify(said));
}

/** The edge router passes all on to the front end, and answers 502 where there is none. */
async function pass(hosts, request, response) {
  const { method, url, headers } = request;
  const passed = await send(`http://${hosts.get("front-end")}${url}`, { method, headers, from: request });
  response.writeHead(passed.statusCode, passed.headers);
  passed.pipe(response);
}

/**
 * @param hosts HOST:PORT of each service it asks, by name
 * @returns a server that emits "crash" when the real one's process would end
 */
function createService(service, hosts) {
  const isRouter = service === "edge-router";
  const [routes, ask] = [routesOf(service), asker(service, hosts)];
  const metrics = new Metrics(service);
  const server = http.createServer((request, response) => {
    if (hasMetrics(service)) {
      if (request.url === "/metrics") return void response.end(metrics.text());
      metrics.measure(request, response, routeOf(routes, request).pattern);
    }
    const answered = isRouter ? pass(hosts, request, response) : answer(routes, ask, request, response);
    answered.catch((error) => {
      console.error(`${request.method} ${request.url}: ${error.message}`);
      if (error instanceof Crash) server.emit("crash", error);
      if (response.headersSent || error instanceof Crash) return void response.destroy();
      response.writeHead(isRouter ? 502 : 500, { "content-type": "application/json" });
      response.end(JSON.stringify({ message: error.message }));
    });
  });
  // what is no request, as of who only connects, ends its connection and nothing else
  server.on("clientError", (_error, socket) => socket.destroy());
  return server;
}

/** Does what a service does before it takes requests. */
const prepareService = (service, hosts) => prepare(service, asker(service, hosts));

module.exports = { createService, prepareService };
