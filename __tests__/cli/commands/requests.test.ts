import { command } from "../../../cli/commands/requests";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { LauncherError } from "../../../client/cluster/launcher/session";
import { onHost } from "../../../client/cluster/ssh/run";
import { localTime } from "../../../client/terminal/past-time";
import { print, warn } from "../../../client/terminal/print";
import { NO_HISTORY } from "../../../machines/protocol/release-history";
import type { Found, Query } from "../../../machines/protocol/request-log";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../cli/commands/cp/program", () => ({ agentProgramFile: () => __filename }));
jest.mock("../../../client/cluster/chosen-cluster");
jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/cluster/ssh/run");
jest.mock("../../../client/terminal/print");

const START = 1_800_000_000;
const SCOPE = { names: ["staging"], chosen: "production" };
const line = (second: number, commit = "1a2b3c4", path = "/a") =>
  `time=${new Date((START + second) * 1000).toISOString()} service=blog-web replica=blog-web-1 release=R1 commit=${commit} ` +
  `client=192.0.2.1 status=500 bytes=12 ms=${second} id=ID method=GET path=${path} host=-`;

let query: Query;
let hasMaster: boolean;

/** @param answers those of each agent; one without any fails */
async function requests(args: string, ...answers: Found[][]): Promise<string[]> {
  jest.clearAllMocks();
  const deployed = { masters: ["master"], agents: answers.map((_, at) => `${at}`), scope: SCOPE };
  jest.mocked(cluster).mockResolvedValue(deployed as unknown as DeployedCluster);
  answerRequests((request, _, host) => {
    if (!hasMaster) throw new LauncherError(host, "unreachable", "timed out");
    if (request === "status") return [{ service: "blog-web", application: "blog" }];
    return { ...NO_HISTORY, releases: [{ id: "R1", time: START - 60, action: "deploy", tasks: [] }] };
  });
  jest.mocked(onHost).mockImplementation(async (_, host, text, options) => {
    query = JSON.parse(Buffer.from(text.replace(/.* /, ""), "base64").toString()) as Query;
    const own = answers[Number(host)] ?? [];
    for (const found of own) options?.onLine?.(JSON.stringify(found));
    return { host, status: own.length > 0 ? 0 : 255, stdout: "", stderr: "" };
  });
  await command
    .exitOverride()
    .configureOutput({ writeErr: () => undefined })
    .parseAsync(args.split(" ").filter(Boolean), { from: "user" });
  return jest.mocked(print).mock.calls.flatMap(([text]) => text.replace(/ +/g, " ").split("\n"));
}

beforeEach(() => (hasMaster = true));
afterEach(() => (process.exitCode = undefined));

describe("the command requests", () => {
  it("prints the last lines of all agents by time, names releases as the command releases does, and drops damaged lines", async () => {
    const lines = await requests(
      "-n 2",
      [{ lines: [line(1), line(3, "-"), line(4, "-", "/\u001b[2J")] }],
      [{ lines: [line(2)] }],
    );

    expect(lines).toEqual([
      `${localTime(START + 2)} 192.0.2.1 500 2 ms 12 B GET /a blog-web-1 1a2b3c4 ID`,
      `${localTime(START + 3)} 192.0.2.1 500 3 ms 12 B GET /a blog-web-1 ${localTime(START - 60)} ID`,
    ]);
  });

  it("names a gap in the log of an agent, and fails", async () => {
    const [since, until] = [1_700_000_000, 1_700_000_600];

    const lines = await requests("", [{ lines: [line(1)], gaps: [[since * 1000, until * 1000]] }]);

    expect([lines.length, process.exitCode]).toEqual([1, 1]);
    expect(warn).toHaveBeenCalledWith(
      expect.stringContaining(`are missing from ${localTime(since)} until ${localTime(until)}`),
    );
  });

  it("sends its conditions, with the environment and without a token", async () => {
    const path = "/reset/9f86d081884c7d659a2f";
    await requests(
      `web --since 2027-01-15T08:00Z --until 2027-01-15T08:00:09Z --status 5xx,429 --path ${path} --client 2001:DB8::1/64 --slower 1.5s`,
      [{ lines: [] }],
    );

    expect(query).toEqual({
      services: ["blog-web"],
      scope: SCOPE,
      since: START * 1000,
      until: (START + 10) * 1000,
      statuses: ["5", "429"],
      path: "/reset/*",
      client: "2001:db8::/64",
      leastMs: 1500,
      tail: 10_001,
    });
  });

  it("takes an end that is still to come as today's, if the start is after yesterday's", async () => {
    const on = (day: number, minute: number) => new Date(2027, 0, day, 14, minute).getTime();
    const clock = jest.spyOn(Date, "now").mockReturnValue(on(8, 7));
    const end = async (args: string) => (await requests(args, [{ lines: [] }])) && query.until;
    try {
      expect(await end("--until 14:10 --since 14:00")).toBe(on(8, 10) + 1000);
      expect(await end("--since 14:08 --until 14:10")).toBe(on(7, 10) + 1000);
      await expect(end("--since 14:05 --until 14:00")).rejects.toThrow("--since must be before --until");
    } finally {
      clock.mockRestore();
    }
  });

  it("searches for a path as browsers send it, and explains a star", async () => {
    await requests("--path /café/*", [{ lines: [] }]);

    expect(query.path).toBe("/caf%C3%A9/*");
    expect(warn).toHaveBeenCalledWith(expect.stringContaining("* is no wildcard"));
  });

  it("counts by status, which is a number in JSON", async () => {
    const found: Found = { summary: { counts: [2, 2], durations: [], groups: [["500", [2, 2]]] } };

    expect(await requests("--top status", [found])).toContain("2 2 500");
    expect(JSON.parse((await requests("--top status --json", [found])).join()).top[0].value).toBe(500);
  });

  it("prints typed JSON, works without a master, and exits with 1 if an agent is missing", async () => {
    hasMaster = false;
    const [json = ""] = await requests("blog-web --json", [{ lines: [line(1, "-")] }], []);

    expect(JSON.parse(json)).toMatchObject({
      time: START + 1,
      status: 500,
      ms: 1,
      bytes: 12,
      host: null,
      release: "R1",
      commit: null,
    });
    expect(warn).toHaveBeenCalledWith(expect.stringContaining("the requests of agent-2 are missing"));
    expect(process.exitCode).toBe(1);
  });

  it("adds up the summaries of the agents", async () => {
    const one: Found = {
      summary: {
        counts: [90, 0],
        durations: [[10, 90]],
        groups: [
          ["R0 -", [40, 0]],
          ["R1 1a2b3c4", [50, 0]],
        ],
      },
    };
    const other: Found = {
      summary: {
        counts: [10, 9],
        durations: [
          [900, 1],
          [50, 9],
        ],
        groups: [["R1 1a2b3c4", [10, 9]]],
      },
    };

    expect(await requests("--top release", [one], [other])).toEqual([
      "100 requests, 9 errors (5xx)",
      "p50 10 ms, p90 10 ms, p95 50 ms, p99 50 ms, max 900 ms",
      "",
      "requests errors release commit",
      `60 9 ${localTime(START - 60)} 1a2b3c4`,
      "40 0 R0 -",
    ]);
  });

  it.each<[string, Found[], string]>([
    ["", [{ isOff: true }], "has no log of requests"],
    ["", [], "no agent could be queried"],
    ["db", [], "must be a deployed service"],
    ["--status 5", [], "like 404 or 5xx,429"],
    ["--since 1m --until 1h", [], "--since must be before --until"],
  ])("fails with %j and %j", (args, answers, message) =>
    expect(requests(args, answers)).rejects.toThrow(message),
  );
});
