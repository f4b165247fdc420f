import { readFileSync } from "node:fs";
import { join } from "node:path";
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import type { Follower } from "../../../machines/agent/follower";
import type { Machine } from "../../../machines/agent/machine";
import { followNames } from "../../../machines/agent/names/follower";
import { ALIASES_FOLDER, NAMES_FOLDER } from "../../../machines/agent/names/paths";
import { MEMBERS, POLICIES } from "../../../machines/runtime/feed/network-tables";
import { Tables } from "../../../machines/runtime/feed/table";
import { TestHost } from "../../launcher/support/test-host";
import { MASTERS, RECORDED_STATE, replica, stateOf, tablesOf } from "./states";

const [WEB, DB] = [`web.${TASK_DOMAIN}`, `db.${TASK_DOMAIN}`];
const WEB_1 = replica("web-1", "10.32.0.2", "blog www");
const WEB_2 = replica("web-2", "10.32.0.3", "blog www", { slave_id: "ab-S2" });
const aliases = { web: "blog www", db: "blog sql" };
const fixed = { web: "240.0.0.1", db: "240.0.0.2" };
const [ONE, BOTH] = [tablesOf(stateOf([WEB_1]), { aliases }), tablesOf(stateOf([WEB_1, WEB_2]), { aliases })];

let host: TestHost;
let follower: Follower;
/** The last argument of each program that has run, and that of the one that fails. */
let calls: string[];
let failing: string | undefined;
const wake = jest.fn();

function restart(): void {
  const machine = { ...host, root: "", address: "10.0.1.1", masters: MASTERS, watch: jest.fn() };
  follower = followNames(machine as unknown as Machine, wake);
}

beforeEach(() => {
  [host, calls, failing] = [new TestHost(), [], undefined];
  host.processes.run = async (_, args) => {
    calls.push(args.at(-1) ?? "");
    return { code: Number(args.at(-1) === failing), stdout: "10.0.2.3 STREAM\n", stderr: "refused" };
  };
  restart();
});

const lines = (file: string): string[] => host.files.read(file)?.match(/.+/g) ?? [];
const addressesIn = (folder: string) => (name: string) =>
  lines(`${folder}/hosts`)
    .flatMap((line) => (line.endsWith(` ${name}`) ? line.split(" ", 1) : []))
    .sort()
    .join();
const onAgent = addressesIn(NAMES_FOLDER);

function container(id: string, line: string) {
  const folder = `${ALIASES_FOLDER}/containers/${id}/application`;
  host.files.makeFolder(folder, 0o755);
  host.files.put(`${ALIASES_FOLDER}/tasks/${id}`, `${line}\n`);
  return addressesIn(folder);
}

describe("the names on an agent", () => {
  it("are those of the real Mesos-DNS, and the lists of replicas", async () => {
    await follower.apply(tablesOf(RECORDED_STATE));
    const records = [
      ...lines(`${NAMES_FOLDER}/hosts`).map((line) =>
        line.replace(/(.*) (.*)/, `$2. 5 IN ${line.includes(":") ? "AAAA" : "A"} $1`),
      ),
      ...lines(`${NAMES_FOLDER}/services`).map((line) =>
        line.replace(/.*=(.*),(.*),(.*),(.*),(.*)/, "$1. 5 IN SRV $4 $5 $3 $2."),
      ),
    ];

    expect(records.filter((line) => !line.startsWith("tasks.")).sort()).toEqual(
      readFileSync(join(__dirname, "mesos-dns.txt"), "utf8").match(/.+/g),
    );
    expect(["tasks.web", `tasks.${WEB}`].map(onAgent)).toEqual(Array(2).fill("10.32.0.2,10.32.0.3"));
  });

  it("have fixed addresses even without a replica, and keep them while their table is missing", async () => {
    await follower.apply(tablesOf(stateOf([WEB_1]), { fixed }));
    restart();
    await follower.apply(ONE);
    expect([WEB, DB, "tasks.web", "tasks.db"].map(onAgent)).toEqual([fixed.web, fixed.db, "10.32.0.2", ""]);

    await follower.apply(tablesOf(stateOf([WEB_1]), { fixed: {} }));
    expect([WEB, DB].map(onAgent)).toEqual(["10.32.0.2", ""]);
  });

  it("omit names that dnsmasq would refuse, or parse as a setting", async () => {
    const discovery = {
      name: "a\nserver=x",
      ports: { ports: [{ number: 70000 }, { number: 1, name: "p".repeat(63) }] },
    };
    await follower.apply(tablesOf(stateOf([replica("a-1", "10.0.0.9 leader", undefined, { discovery })])));

    for (const line of lines(`${NAMES_FOLDER}/hosts`)) expect(line).toMatch(/^[\d.]+ [\w.-]+$/);
    for (const line of lines(`${NAMES_FOLDER}/services`))
      expect(line).toMatch(/^srv-host=(?:[\w-]{1,63}[.,])+\d{1,4},0,1$/);
    expect(onAgent("aserverx.mesos-executeinstance.slave.weave.local")).toBe("10.0.1.1");
  });

  it("include a framework that has given a host name", async () => {
    const frameworks = [{ id: "F", name: "spark", connected: true, hostname: "driver.example" }];
    const tables = tablesOf({ ...stateOf([]), frameworks });
    await follower.apply(tables);
    expect(wake).toHaveBeenCalled();
    await follower.apply(tables);

    expect(onAgent("spark.weave.local")).toBe("10.0.2.3");
  });

  it.each([false, true])(
    "stay while a new leader lacks their agent; the process restarts: %s",
    async (restarts) => {
      const state = { ...stateOf([], [1]), leader: "master@10.0.0.2:5050" };
      await follower.apply(BOTH);
      if (restarts) restart();
      await follower.apply(new Tables());
      await follower.apply(tablesOf({ ...state, slaves: [] }, { lacksAgents: true }));
      await follower.apply(tablesOf(state, { lacksAgents: true }));
      expect([WEB, "leader.weave.local"].map(onAgent)).toEqual(
        restarts ? ["10.32.0.2,10.32.0.3", "10.0.0.1"] : ["10.32.0.3", "10.0.0.2"],
      );

      await follower.apply(tablesOf(state));
      expect([WEB, "slave.weave.local", "master0.weave.local"].map(onAgent)).toEqual([
        "",
        "10.0.1.1",
        "10.0.0.2",
      ]);
    },
  );
});

describe("the name servers", () => {
  const [FIRST, SECOND] = [1, 2].map((n) => `mesos-dns@127.53.0.${n}.service`);
  const [FRONT, OF_TASKS] = ["mesos-dns.service", "mesos-aliases@*.service"];

  beforeEach(async () => {
    container("c1", "blog 10.32.0.9");
    await follower.apply(ONE);
  });

  it("restart in turn, and only for a change", async () => {
    await follower.apply(tablesOf(stateOf([WEB_1]), { aliases }));
    await follower.apply(BOTH);
    restart();
    await follower.apply(ONE);

    expect(calls).toEqual([FIRST, FRONT, OF_TASKS, SECOND, FRONT, OF_TASKS, FIRST, FRONT]);
  });

  it.each([
    [SECOND, [SECOND, FRONT]],
    [FRONT, [FRONT]],
    [OF_TASKS, [OF_TASKS]],
  ])("retry only the remaining steps after a failure of %s", async (unit, left) => {
    failing = unit;
    await expect(follower.apply(BOTH)).rejects.toThrow(/^cannot load the \w+ of tasks: refused$/);
    [calls, failing] = [[], undefined];
    await follower.apply(BOTH);

    expect(calls).toEqual(left);
  });
});

describe("a task in an application", () => {
  it("has the full names of services only while it is offline, and cannot ask its agent", async () => {
    const [own, other] = [container("c1", "blog 10.32.0.2 www"), container("c2", "blog 10.32.0.7 sql")];
    const member = { container: "c1", service: "web", agent: "10.0.1.1", address: "10.32.0.2", startedAt: 0 };
    const tables = BOTH.with(MEMBERS, new Map([["c1", member]]));

    await follower.apply(tables.with(POLICIES, new Map([["web", { isOffline: true }]])));
    expect([own(WEB), own(`tasks.${WEB}`), other(WEB)]).toEqual([onAgent(WEB), onAgent(WEB), ""]);

    await follower.apply(tables.with(POLICIES, new Map()));
    expect(own(WEB)).toBe("");
  });

  it("costs a look at all containers only if they have changed, and a service is offline", async () => {
    const members = new Map();
    const looks = jest.spyOn(members, "values");
    const tables = BOTH.with(MEMBERS, members);

    await follower.apply(tables.with(POLICIES, new Map([["web", {}]])));
    expect(looks).not.toHaveBeenCalled();

    const offline = tables.with(POLICIES, new Map([["web", { isOffline: true }]]));
    for (const one of [offline, offline.with("other", new Map())]) await follower.apply(one);
    expect(looks).toHaveBeenCalledTimes(1);
  });

  it("has its own aliases before the masters know it, and no names until they know its application", async () => {
    await follower.apply(ONE);
    const [known, unknown] = [container("c1", "blog 10.32.0.9 www early"), container("c2", "shop 10.32.0.8")];
    await follower.apply(ONE);

    expect(["www", "early", "tasks.www"].map(known)).toEqual([
      "10.32.0.2,10.32.0.9",
      "10.32.0.9",
      "10.32.0.2",
    ]);
    expect(unknown("web")).toBe("");
  });

  it("gets the fixed addresses of other services, and its own address for its own names", async () => {
    const [own, other] = [container("c1", "blog 10.32.0.2 www"), container("c2", "blog 10.32.0.9")];
    await follower.apply(tablesOf(stateOf([WEB_1, WEB_2]), { aliases, fixed }));

    expect(["www", "web", WEB].map(own)).toEqual(Array(3).fill("10.32.0.2"));
    expect(["tasks.www", "tasks.web"].map(own)).toEqual(Array(2).fill("10.32.0.2,10.32.0.3"));
    expect(["www", "web", "sql", "db"].map(other)).toEqual([fixed.web, fixed.web, fixed.db, fixed.db]);
  });

  it("prefers its application's aliases to services and lists", async () => {
    const [blog, wiki] = [container("c1", "blog 10.32.0.9"), container("c2", "wiki 10.32.0.8")];
    await follower.apply(tablesOf(stateOf([WEB_1]), { aliases: { a: "blog web tasks.www", b: "wiki" } }));

    expect(["web", "tasks.web", "tasks.www"].map(blog)).toEqual(["", "", ""]);
    expect(["web", "www"].map(wiki)).toEqual(["10.32.0.2", ""]);
  });
});

describe("without a feed", () => {
  async function poll(seconds: number, tables = new Tables()): Promise<Tables> {
    if (seconds === 0) return tables;
    const next = (await follower.withoutFeed?.(tables)) as Tables;
    await follower.apply(next);
    await host.clock.until(host.clock.sleep(1));
    return poll(seconds - 1, next);
  }

  it("names the leader before any agent has registered, and keeps its tables without updates or a leader", async () => {
    host.state = { ...stateOf([], []), elected_time: host.clock.now() };
    const tables = await poll(1);
    expect(onAgent("leader.weave.local")).toBe("10.0.0.1");
    expect(await poll(3, tables)).toBe(tables);
    host.state = undefined;
    expect(await poll(3, tables)).toBe(tables);
  });

  it.each([
    [3, false, 15],
    [300, false, 2],
    [1000, false, 1],
    [1000, true, 0],
  ])("with %s agents, after a feed: %s, asks %s times in 30 s", async (agents, wasFed, times) => {
    host.state = stateOf([], [...Array(agents).keys()]);
    const asked = jest.spyOn(host.mesos, "state");
    await poll(30, wasFed ? tablesOf(host.state) : undefined);

    expect(asked).toHaveBeenCalledTimes(times);
  });
});

describe("the replicas of a Compose service", () => {
  const NAMES = "blog _replicas.shop-web www";
  const PRIVATE = expect.stringMatching(/^10\.(19[2-9]|2\d\d)\.\d+\.\d+$/);
  const run = (addresses: string[], declared: object = { fixed }) => {
    const tasks = addresses.map((address, index) => replica(`web-${index + 1}`, address, NAMES));
    return follower.apply(tablesOf(stateOf(tasks), { aliases: { web: NAMES }, ...declared }));
  };

  it("have private addresses that stay, and the service's name lists them", async () => {
    const lookUp = container("client", "blog 10.32.0.9 client");
    await run([]);
    const first = lookUp("www");
    await run(["10.32.0.2", "10.32.0.3"]);
    const both = ["shop-web-1", "shop-web-2"].map(lookUp);
    await run(["10.32.0.4", "10.32.0.5"]);

    expect([first, both]).toEqual([PRIVATE, [first, PRIVATE]]);
    expect(["web-1", "web-2"].map(lookUp)).toEqual(both);
    expect(["www", "tasks.www", "shop-web-3"].map(lookUp)).toEqual([
      both.sort().join(),
      "10.32.0.4,10.32.0.5",
      "",
    ]);
  });

  it("find themselves and their peers at their own addresses", async () => {
    const lookUp = container("own", "blog 10.32.0.3 _replicas.shop-web www");
    await run(["10.32.0.2"]);
    expect(lookUp("www")).toBe("10.32.0.3");

    await run(["10.32.0.2", "10.32.0.3"]);
    expect(["www", "shop-web-2"].map(lookUp)).toEqual(["10.32.0.2,10.32.0.3", "10.32.0.3"]);
  });

  it("have names without a fixed address too", async () => {
    const lookUp = container("client", "blog 10.32.0.9 client");
    await run(["10.32.0.2", "10.32.0.3"], {});

    expect(["www", "shop-web-2"].map(lookUp)).toEqual(["10.32.0.2,10.32.0.3", "10.32.0.3"]);
  });
});
