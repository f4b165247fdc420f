import { once } from "node:events";
import * as http2 from "node:http2";
import { createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import * as grpc from "@grpc/grpc-js";
import { RouteCertificate } from "../../../lib/task/properties/route-certificate";
import { RouteProtocol, type TaskRoute } from "../../../lib/task/properties/task-route";
import { withoutRequests } from "../../../machines/agent/routes/requests";
import { ECHO, EchoClient, exchange, statusOf } from "../../support/echo-service";
import { selfSigned } from "./own-certificate";
import { PrivateNetwork } from "./private-network";
import { becomes } from "./router-machine";
import { RunningRouter } from "./running-router";

const port = 3000;
const route = { port, protocol: RouteProtocol.HTTP2 };
const { OK, NOT_FOUND, PERMISSION_DENIED, UNAUTHENTICATED, UNAVAILABLE, UNIMPLEMENTED } = grpc.status;

let network: PrivateNetwork;
let router: RunningRouter;
let routes: string;
let chain: string;
let count = 0;
const clients: EchoClient[] = [];

async function open(host: string, isSecure = false): Promise<EchoClient> {
  clients.push(
    await EchoClient.open(host, () => network.connect(isSecure ? 443 : 80), isSecure ? chain : undefined),
  );
  return clients.at(-1) as EchoClient;
}

function metadata(name: string, value: string): grpc.Metadata {
  const all = new grpc.Metadata();
  all.set(name, value);
  return all;
}

/** Starts a real gRPC server. It does not close gracefully: `kill` cuts its connections. */
async function startReplica(name: string, address = `127.0.1.${++count}`) {
  const [server, sockets] = [new grpc.Server(), new Set<Socket>()];
  server.addService(ECHO, {
    say({ request }: grpc.ServerUnaryCall<string, string>, answer: grpc.sendUnaryData<string>) {
      if (request === "fail")
        answer({ code: NOT_FOUND, details: "no such thing", metadata: metadata("why", "gone") });
      else setTimeout(answer, 10, null, `${name}: ${request}`);
    },
    split(call: grpc.ServerWritableStream<string, string>) {
      if (call.request === "flood") for (let at = 0; at < 40; at++) call.write("x".repeat(1e6));
      else for (const word of call.request.split(" ")) call.write(word);
      if (call.request !== "wait") call.end(metadata("words", "all"));
    },
    join(call: grpc.ServerReadableStream<string, string>, answer: grpc.sendUnaryData<string>) {
      void call.toArray().then((all) => answer(null, all.join(" ")));
    },
    chat(call: grpc.ServerDuplexStream<string, string>) {
      call.on("end", () => call.end());
      call.on("data", (message) =>
        message === "fail" ? call.emit("error", { code: NOT_FOUND }) : call.write(message),
      );
    },
  });
  const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
  const listener = createServer((socket) => {
    sockets.add(socket.on("close", () => sockets.delete(socket)));
    injector.injectConnection(socket);
  });
  await network.serve(listener, address, port);
  const drains = [{ address, ports: `${port}` }] as never[];
  return {
    line: `api ${address} ${port} api-${name}`,
    drained: () => becomes(() => withoutRequests(router.agent, drains), drains),
    kill() {
      listener.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

let replica: Awaited<ReturnType<typeof startReplica>>;

function reload(): Promise<void> {
  return router.serve(
    `${routes}more ${JSON.stringify({ copies: 1, routes: [{ host: `${++count}.lan`, path: "", port }] })}\n`,
  );
}

beforeAll(async () => {
  network = await PrivateNetwork.create("haproxy");
  router = new RunningRouter(network, {});
  // On one core, HAProxy has one thread.
  router.machine.prefix = "taskset -c $(taskset -cp $$ | grep -o '[0-9]*$')";
  const pair = selfSigned(router.machine, "DNS:secure.lan");
  ({ chain } = pair);
  const all: TaskRoute[] = [
    { host: "secure.lan", certificate: RouteCertificate.own(chain, pair.key), compress: true },
    { host: "plain.lan" },
    { host: "office.lan", cidrs: ["192.0.2.0/24"] },
    { host: "login.lan", password: "right", certificate: RouteCertificate.none() },
    { host: "limited.lan", rateLimits: [{ requests: 1, periodSec: 3600 }] },
    { host: "impatient.lan", responseTimeoutSec: 1 },
  ];
  routes = (
    await router.machine.accept(
      "api",
      all.map((one) => ({ ...route, ...one })),
    )
  ).stdout;
  await router.serve(routes);
});
beforeEach(async () => {
  replica = await startReplica("a");
  await router.use([replica.line]);
});
afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  replica.kill();
  await router.rule();
});
afterAll(() => {
  network?.remove();
  router?.machine.remove();
});

describe.each([
  ["with TLS", () => open("secure.lan", true)],
  ["without TLS", () => open("plain.lan")],
])("a gRPC client %s", (_, connect) => {
  it("makes unary calls, and gets the status and trailers of a failure", async () => {
    const [client, large] = [await connect(), "x".repeat(3e6)];

    expect(await client.say("hello")).toBe("a: hello");
    expect((await client.say(large)) === `a: ${large}`).toBe(true);
    const error = (await client.say("fail").catch((thrown: unknown) => thrown)) as grpc.ServiceError;
    expect([error.code, error.details, error.metadata.get("why")]).toEqual([
      NOT_FOUND,
      "no such thing",
      ["gone"],
    ]);
  });

  it("streams in each direction, and in both", async () => {
    const client = await connect();
    const [words, chat] = [client.split("one two"), client.chat()];
    const ends = Promise.all([statusOf(words), statusOf(chat)]);

    expect(await words.toArray()).toEqual(["one", "two"]);
    expect(await client.join("one", "two")).toBe("one two");
    expect([await exchange(chat, "one"), await exchange(chat, "two")]).toEqual(["one", "two"]);
    chat.end();
    const [first, second] = await ends;
    expect([first.code, first.metadata.get("words"), second.code]).toEqual([OK, ["all"], OK]);
  });

  it("gets the status of a stream that the server ends first", async () => {
    const chat = (await connect()).chat();
    const end = statusOf(chat);
    await exchange(chat, "one");
    chat.write("fail");

    expect((await end).code).toBe(NOT_FOUND);
  });

  it("cancels quiet streams at the server too", async () => {
    const client = await connect();
    const [words, chat] = [client.split("wait"), client.chat()];
    const ends = [statusOf(words), statusOf(chat)];
    await Promise.all([once(words, "data"), exchange(chat, "one")]);
    for (const call of [words, chat]) call.cancel();

    expect((await Promise.all(ends)).map(({ code }) => code)).toEqual([1, 1]);
    await replica.drained();
  });

  it("is not held up by a stream that it does not read", async () => {
    const client = await connect();
    const flood = client.split("flood").on("error", () => undefined);
    await once(flood, "readable");

    for (let at = 0; at < 10; at++) expect(await client.say("hello")).toBe("a: hello");
    flood.cancel();
  });
});

describe("a call that the router refuses", () => {
  it.each<[string, string, grpc.status, (() => Promise<unknown>)?]>([
    ["without a route", "other.lan", UNIMPLEMENTED],
    ["from another network", "office.lan", PERMISSION_DENIED],
    ["without the password", "login.lan", UNAUTHENTICATED],
    ["beyond a limit", "limited.lan", UNAVAILABLE, async () => (await open("limited.lan")).say("hello")],
    [
      "of a blocked client",
      "plain.lan",
      PERMISSION_DENIED,
      () => router.rule({ kind: "block", target: "127.0.0.1" }),
    ],
    [
      "during maintenance",
      "plain.lan",
      UNAVAILABLE,
      () => router.rule({ kind: "maintenance", target: "api" }),
    ],
    ["without a replica", "plain.lan", UNAVAILABLE, () => router.use(["api"])],
  ])("%s gets a status for that, also as an open stream", async (...[, host, code, prepare]) => {
    await prepare?.();
    const client = await open(host);

    await expect(client.say("hello")).rejects.toMatchObject({ code });
    expect((await statusOf(client.chat().resume())).code).toBe(code);
  });
});

describe("a route for HTTP/2", () => {
  it("ends a stream that is quiet for its responseTimeoutSec", async () => {
    const end = statusOf((await open("impatient.lan")).split("wait").resume());

    expect((await end).code).not.toBe(OK);
  });

  it("lets clients be quiet for as long as its task", () => {
    expect(router.machine.read("run/mesos-router/private/haproxy.cfg")).toMatch(
      /frontend web\n(?: .*\n)* {2}timeout client 300s/,
    );
  });

  it("passes requests of HTTP/1.1 on as HTTP/2", async () => {
    const server = http2.createServer(({ scheme, authority, url }, response) =>
      response.end(`${scheme}://${authority}${url}`),
    );
    await network.serve(server, "127.0.2.1", port);
    await router.use([`api 127.0.2.1 ${port} api-1`]);

    expect((await router.ask("https://secure.lan/a?b")).body).toBe("http://secure.lan/a?b");
  });

  it("marks its answer if the task drops a request, as some gRPC servers do with a GET", async () => {
    const server = http2
      .createServer()
      .on("stream", (stream) =>
        stream.on("error", () => undefined).close(http2.constants.NGHTTP2_INTERNAL_ERROR),
      );
    await network.serve(server, "127.0.2.2", port);
    await router.use([`api 127.0.2.2 ${port} api-1`]);

    expect(await router.ask("http://plain.lan/")).toMatchObject({
      status: 502,
      headers: { "x-maybe-grpc": "1" },
    });
  });

  it("is refused by the masters behind a LoadBalancer", async () => {
    router.machine.settings({ behindHttps: true });
    const { code, stderr } = await router.machine
      .accept("api", [route])
      .finally(() => router.machine.settings({}));

    expect([code, stderr]).toEqual([1, expect.stringContaining("use a NetworkLoadBalancer")]);
  });
});

describe("no unary call fails", () => {
  it("during updates and reloads, or while a listed replica is dead", async () => {
    const client = await open("secure.lan", true);
    const { answers, failures } = await client.sayDuring(async () => {
      for (const name of "bcd") {
        const [old, next] = [replica, (replica = await startReplica(name))];
        await router.use([old.line, next.line, `api 127.0.3.1 ${port} api-dead`]);
        await reload();
        await router.use([next.line]);
        await old.drained();
        old.kill();
      }
    });

    expect(failures).toEqual([]);
    expect(answers).toContain("d: hello");
  });

  it("while the only replica restarts", async () => {
    const [client, hold] = [await open("plain.lan"), { api: { id: "1", seconds: 60 } }];
    const { answers, failures } = await client.sayDuring(async () => {
      await router.use(["api"], hold);
      await replica.drained();
      replica.kill();
      await router.use([`api 127.0.4.1 ${port} api-b`], hold);
      await sleep(200);
      replica = await startReplica("b", "127.0.4.1");
      await client.say("hello");
      await router.use([replica.line]);
    });

    expect(failures).toEqual([]);
    expect(answers).toContain("b: hello");
  });

  it("at the end of a hold during which HAProxy's check has failed", async () => {
    await router.use([`api 127.0.4.2 ${port} api-b`], { api: { id: "2", seconds: 60 } });
    // A new process checks all its servers in its first second.
    await reload();
    await sleep(1100);
    const client = await open("plain.lan");
    replica.kill();
    replica = await startReplica("b", "127.0.4.2");
    await router.use([replica.line]);

    expect(await client.say("hello")).toBe("b: hello");
  });
});

it("a stream outlasts a reload", async () => {
  const chat = (await open("plain.lan")).chat();
  const end = statusOf(chat);
  await exchange(chat, "before");
  await reload();

  expect(await exchange(chat, "after")).toBe("after");
  chat.end();
  expect((await end).code).toBe(OK);
});
