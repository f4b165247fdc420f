import { spawn } from "node:child_process";
import { once } from "node:events";
import * as http from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { loadTestTask } from "../../../cli/sock-shop/run-on-cluster";
import {
  type LoadResult,
  misses,
  percentile,
  reportLines,
  type Thresholds,
} from "../../../cli/sock-shop/report";
import { runLoad } from "../../../cli/sock-shop/run-load";
import { pickItem, VISIT } from "../../../cli/sock-shop/visit";

const COMMAND = join(__dirname, "../../../tools/bin/sock-shop.js");

/** A request as the shop has seen it. */
interface Seen {
  readonly asked: string;
  readonly cookie?: string;
  readonly body: string;
}

let seen: Seen[] = [];
/** Requests that fail: with this status, or because the shop closes the connection before its answer (`cut`) or within it (`half`). */
let trouble: Readonly<Record<string, number | "cut" | "half">> = {};

const shop = http.createServer((request, response) => {
  let body = "";
  request.on("data", (chunk: Buffer) => (body += chunk.toString()));
  request.on("end", () => {
    const asked = `${request.method} ${request.url}`;
    seen.push({ asked, cookie: request.headers.cookie, body });
    const bad = trouble[asked];
    if (bad === "cut") return void request.socket.destroy();
    if (bad === "half") return void response.write("a part of a page", () => request.socket.end());
    if (asked === "GET /login") response.setHeader("Set-Cookie", ["md.sid=abc; Path=/", "logged_in=1"]);
    response
      .writeHead(bad ?? 200)
      .end(asked === "GET /catalogue" ? '[{"id":"holy","price":99.99},{"id":"classic","price":12}]' : "{}");
  });
});

let url: string;
beforeAll(async () => {
  shop.listen(0, "127.0.0.1");
  await once(shop, "listening");
  url = `http://127.0.0.1:${(shop.address() as AddressInfo).port}`;
});
afterAll(() => {
  shop.close();
  shop.closeAllConnections();
});
beforeEach(() => {
  seen = [];
  trouble = {};
});

/** One client, until the shop has seen a whole visit and the beginning of another. */
async function visit(): Promise<LoadResult> {
  const stop = new AbortController();
  const look = setInterval(() => {
    if (seen.length > VISIT.length) stop.abort();
  }, 20);
  const load = { url, clients: 1, rate: 4 * VISIT.length, duration: 30 };
  return runLoad(load, () => undefined, stop.signal).finally(() => clearInterval(look));
}

describe("a visit", () => {
  it("goes from the home page to the order, with the cookies and the item it was given", async () => {
    const { latencies, failures, orders } = await visit();

    const first = seen.slice(0, VISIT.length);
    expect(first.map(({ asked }) => asked)).toEqual([
      "GET /",
      "POST /register",
      "POST /addresses",
      "POST /cards",
      "GET /login",
      "GET /category.html",
      "GET /catalogue",
      "GET /detail.html?id=classic",
      "DELETE /cart",
      "POST /cart",
      "GET /basket.html",
      "POST /orders",
    ]);
    expect(first.map(({ cookie }) => cookie)).toEqual(
      VISIT.map((_step, index) => (index <= 4 ? undefined : "md.sid=abc; logged_in=1")),
    );
    expect(JSON.parse(first[9]?.body ?? "")).toEqual({ id: "classic", quantity: 1 });
    expect(latencies.length).toBeGreaterThanOrEqual(VISIT.length);
    expect([...failures]).toEqual([]);
    expect(orders).toBeGreaterThan(0);
  });

  it("counts refused requests, and those cut off before or during the answer", async () => {
    trouble = { "GET /category.html": 503, "POST /cart": "half", "DELETE /cart": "cut" };
    const { failures } = await visit();

    expect([...failures.keys()]).toEqual([
      "GET /category.html answered 503",
      "DELETE /cart got no answer (connection closed)",
      "POST /cart got no answer (connection closed)",
    ]);
  });
});

describe("pickItem", () => {
  it.each([
    ['[{"id":"a","price":8},{"id":"b","price":95}]', 3, "b"],
    ['[{"id":"a","price":8},{"id":"b","price":95.1}]', 3, "a"],
    ['[{"id":"b","price":95.1}]', 1, ""],
    ["[]", 1, ""],
    ['{"error":"database connection error"}', 1, ""],
    ["null", 1, ""],
    ["<html>", 1, ""],
    ['[{"id":7,"price":8}]', 0, ""],
  ])("from the catalogue %s at the number %d picks %j", (catalogue, number, item) => {
    expect(pickItem(catalogue, number)).toBe(item);
  });
});

describe("the result of a load test", () => {
  const result: LoadResult = {
    latencies: [30, 10, 20, 400],
    requests: 6,
    failures: new Map([
      ["POST /orders answered 500", 1],
      ["GET / got no answer (ECONNREFUSED)", 2],
    ]),
    orders: 1,
    seconds: 9.8,
  };
  const thresholds = (maxErrors: number, maxMs: Thresholds["maxMs"] = {}): Thresholds => ({
    maxErrors,
    maxMs,
  });

  it("is listed by cause, percentile and sum", () => {
    expect(reportLines(result)).toEqual([
      "2 failed: GET / got no answer (ECONNREFUSED)",
      "1 failed: POST /orders answered 500",
      "latency: p50 20 ms, p90 400 ms, p95 400 ms, p99 400 ms",
      "6 requests in 10 s, 3 failed",
    ]);
  });

  it.each([
    [3, {}, []],
    [2, {}, ["at most 2 of 6 requests may fail"]],
    [3, { 50: 20, 95: 400 }, []],
    [3, { 50: 19 }, ["50 of 100 answers must come within 19 ms, got 20 ms"]],
    [
      0,
      { 99: 399 },
      ["at most 0 of 6 requests may fail", "99 of 100 answers must come within 399 ms, got 400 ms"],
    ],
  ])("with %d errors and %j allowed misses the thresholds %j", (maxErrors, maxMs, missed) => {
    expect(misses(result, thresholds(maxErrors, maxMs))).toEqual(missed);
  });

  it("fails if no request was answered", () => {
    const nothing = {
      latencies: [],
      requests: 0,
      failures: new Map<string, number>(),
      orders: 0,
      seconds: 1,
    };

    expect(misses(nothing, thresholds(0, { 95: 5000 }))).toEqual(["no request was answered"]);
  });

  it("fails without a successful order, however many requests may fail", () => {
    expect(misses({ ...result, orders: 0 }, thresholds(100))).toEqual(["no order succeeded"]);
  });

  it.each([
    [50, 5],
    [90, 9],
    [95, 10],
    [99, 10],
    [100, 10],
  ])("p%d of ten answers is that of number %d", (of100, number) => {
    expect(percentile([1, 2, 3, 4, 5, 6, 7, 8, 9, 10], of100)).toBe(number);
  });
});

describe("the command sock-shop load-test", () => {
  async function loadTest(...args: string[]) {
    const child = spawn(process.execPath, [COMMAND, "load-test", ...args]);
    let [stdout, stderr] = ["", ""];
    child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    const [code] = (await once(child, "close")) as [number];
    return { code, stdout, stderr };
  }

  it("exits with 1 when a threshold is missed, and with 2 when it cannot run", async () => {
    trouble = { "GET /category.html": 500 };
    const [missed, silent, slow] = await Promise.all([
      loadTest(url, "--clients", "1", "--rate", "12", "--duration", "3"),
      loadTest("http://127.0.0.1:1"),
      loadTest(url, "--clients", "9", "--rate", "8"),
    ]);

    expect(missed).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^\d failed: GET \/category.html answered 500$/m),
    });
    expect(missed.stderr).toMatch(/^\d+ s: \d+ answers?, \d failed$/m);
    expect(missed.stderr).toMatch(/^sock-shop: at most 0 of \d+ requests may fail$/m);
    expect(silent).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/^sock-shop: nothing answers at "http:\/\/127\.0\.0\.1:1", got ".+"\n$/),
    });
    expect(slow).toEqual({
      code: 2,
      stdout: "",
      stderr: "sock-shop: '--rate' must be at least one request a second for each of 9 clients, got 8\n",
    });
  });

  it("accepts an address without http://, and refuses an invalid one", async () => {
    const [bare, other] = await Promise.all([
      loadTest(url.replace("http://", ""), "--clients", "1", "--rate", "5", "--duration", "1"),
      loadTest("ftp://203.0.113.8"),
    ]);

    expect(bare).toMatchObject({ code: 0, stdout: expect.stringMatching(/ 0 failed$/m) });
    expect(other).toEqual({
      code: 2,
      stdout: "",
      stderr: `sock-shop: the shop's address must be a URL like "http://203.0.113.8", got "ftp://203.0.113.8"\n`,
    });
  });
});

describe("the command sock-shop load-test, interrupted", () => {
  it("prints its results so far, although npm repeats the Ctrl-C", async () => {
    const child = spawn(process.execPath, [COMMAND, "load-test", url]);
    let stdout = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    const closed = once(child, "close");
    await once(child.stderr, "data");
    child.kill("SIGINT");
    // two that come at once are one
    await sleep(50);
    child.kill("SIGINT");

    expect((await closed)[0]).toBe(2);
    expect(stdout).toMatch(/^\d+ requests in \d+ s, 0 failed$/m);
  });
});

describe("the load test as a task", () => {
  it("is run as its authors run it, on the network of the tasks", () => {
    expect(loadTestTask({ image: "x/load-test:1", clients: 3, requests: 40 })).toMatchObject({
      task_id: { value: expect.stringMatching(/^load-test-\d+$/) },
      command: {
        value:
          "exec locust --host=http://front-end.mesos-executeinstance.weave.local:8079 -f /config/locustfile.py " +
          "--clients=3 --hatch-rate=5 --num-request=40 --no-web 2>&1",
      },
      container: {
        mesos: { image: { docker: { name: "x/load-test:1" } } },
        network_infos: [{ name: "weave" }],
      },
    });
  });
});
