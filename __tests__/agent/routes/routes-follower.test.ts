import { deriveKeys } from "../../../machines/runtime/router/keys";
import { PATHS, RoutedAgent, routeLine, SECRET } from "./routed-agent";

const RELOAD = ["haproxy -c", "systemctl reload-or-restart"];
const [WEB, API] = [routeLine("web"), routeLine("api")];
const DB = routeLine("db", {
  ports: [{ port: 5432, taskPort: 5432, protocol: "tcp", cidrs: ["10.0.0.0/8"] }],
});
const MOVED = "web 10.32.0.2 80 web-1\n";

let agent: RoutedAgent;
const read = (path: string) => agent.files.read(path) ?? "";

beforeEach(async () => {
  agent = new RoutedAgent();
  await agent.feed({ routes: WEB, replicas: "web 10.32.0.1 80 web-1" });
});

describe("new replicas", () => {
  it("need no process and no wait", async () => {
    expect(await agent.feed({ replicas: MOVED })).toEqual([]);
    expect([read(PATHS.replicas), agent.clock.elapsed()]).toEqual([MOVED, 0]);
    expect(read(PATHS.state)).toBe(`${agent.clock.now()} ${agent.haproxy?.replicas}\n`);
  });

  it("are not confirmed until HAProxy answers", async () => {
    const { haproxy } = agent;
    agent.haproxy = undefined;
    await expect(agent.feed({ replicas: MOVED })).rejects.toThrow("does not confirm the current replicas");
    agent.haproxy = haproxy;

    expect(await agent.feed()).toEqual([]);
  });
});

describe("routes", () => {
  it("are checked only if they have changed", async () => {
    expect(await agent.feed({ routes: WEB + API })).toEqual(RELOAD);
    expect(read(`${PATHS.configuration}.check`).match(/^backend \w+/gm)).toEqual([
      "backend none",
      "backend api",
    ]);
    expect(read(PATHS.applied)).toBe(API + WEB);
    expect(await agent.feed({ routes: API + WEB })).toEqual([]);
  });

  it("stay, also over a restart, while the masters have only the replicas", async () => {
    agent.restart();

    expect(await agent.feed({ routes: "" })).toEqual([]);
    expect(await agent.feed({ replicas: "" })).toEqual(["systemctl stop"]);
    expect([read(PATHS.routes), agent.files.exists(PATHS.applied)]).toEqual(["", false]);
  });

  it("change nothing before the replicas are known", async () => {
    expect(await new RoutedAgent().feed({ routes: "" })).toEqual([]);
  });

  it("are tried again after 10 seconds if HAProxy refuses them, while it still follows the replicas", async () => {
    const [configuration, replicas] = [read(PATHS.configuration), agent.haproxy?.replicas];
    agent.failing.add("haproxy -c");
    await agent.clock.pass(1);
    await expect(agent.feed({ routes: WEB + API })).rejects.toThrow("HAProxy refuses the current routes: no");
    agent.failing.clear();
    await expect(agent.feed({ replicas: MOVED })).rejects.toThrow("HAProxy refuses");

    expect(agent.haproxy?.replicas).not.toBe(replicas);
    expect(read(PATHS.configuration)).toBe(configuration);
    await agent.clock.pass(10);
    expect(agent.commands).toEqual(RELOAD);
  });

  it("do not restart a router that closes", async () => {
    agent.files.put(PATHS.closes, "");

    await expect(agent.feed({ routes: API })).rejects.toThrow("while it closes");
    expect(agent.commands).toEqual([]);
  });

  it("are not quoted if they are damaged", async () => {
    await expect(agent.feed({ routes: 'web {"pem":key' })).rejects.toThrow(
      /^the routes of web are not valid JSON$/,
    );
  });

  it("are reloaded once after dpkg has run, even if it has installed the same versions again", async () => {
    for (let count = 0; count < 20; count++) {
      agent.changePackages?.("status");
      await agent.clock.pass(1);
    }
    await agent.clock.pass(3600);

    expect(agent.commands).toEqual(RELOAD);
  });
});

describe("published ports", () => {
  it("are checked only while there are any", async () => {
    await agent.feed({ routes: WEB + DB });
    expect(await agent.feed({ replicas: MOVED })).toEqual([]);
    await agent.clock.pass(20);
    expect(agent.commands).toEqual(["nft list", "nft list"]);
    await agent.feed({ routes: WEB });
    await agent.clock.pass(3600);

    expect(agent.commands).toEqual([]);
  });

  it.each(["nft --file", "conntrack --dump"])(
    "are not confirmed while %s fails, and do not hold up routes",
    async (command) => {
      agent.failing.add(command);
      await expect(agent.feed({ routes: WEB + DB })).rejects.toThrow(command);
      expect(read(PATHS.applied)).toBe(DB + WEB);
      agent.failing.clear();

      expect(await agent.feed()).toContain(command);
    },
  );
});

describe("an ordered certificate", () => {
  const [ONE, TWO] = ["-----BEGIN one\n", "-----BEGIN two\n"];
  const line = (chain: string, settings = {}) =>
    `web.example.com ${deriveKeys(SECRET, settings).keyId} 1 4000000000 ${btoa(chain)}\n`;
  const served = () =>
    read(/(\S+) web/.exec(read(PATHS.certificateList))?.[1] ?? "").split("END EC PRIVATE KEY-----\n")[1];

  it("is served at most 10 seconds after the last reload", async () => {
    expect(await agent.feed({ certificates: line(ONE) })).toEqual([]);
    await agent.clock.pass(10);

    expect([agent.commands, served()]).toEqual([RELOAD, ONE]);
  });

  it("comes from the agent's store, without repeats in its chain", async () => {
    agent.files.put(`${PATHS.lasting}/certificates`, line(ONE + TWO + TWO));
    agent.restart();
    await agent.feed({ certificates: "" });

    expect(served()).toBe(ONE + TWO);
  });

  it("stays after a change of the key, until the new one has come", async () => {
    await agent.clock.pass(10);
    await agent.feed({ certificates: line(ONE) });
    agent.restart({ keyVersion: "2" });
    await agent.feed();
    expect(served()).toBe(ONE);
    await agent.clock.pass(10);
    await agent.feed({ certificates: line(TWO, { keyVersion: "2" }) });

    expect(served()).toBe(TWO);
    expect(agent.files.list(PATHS.private).filter((name) => name.startsWith("ordered"))).toHaveLength(1);
  });
});

describe("after a reboot", () => {
  it("the router starts with its last routes, ports and replicas if no master answers, until one does", async () => {
    await agent.feed({ routes: WEB + DB, replicas: MOVED });
    await agent.clock.pass(3600);
    agent = agent.rebooted(600);
    expect([...agent.files.texts.values()].join()).not.toContain("example.com");
    await agent.clock.pass(14);
    expect(agent.haproxy).toBeUndefined();

    await agent.clock.pass(2);
    expect(agent.commands).toEqual(expect.arrayContaining([...RELOAD, "nft --file"]));
    expect([read(PATHS.applied), read(PATHS.replicas)]).toEqual([DB + WEB, MOVED]);

    await agent.feed({ routes: API, replicas: "api" });
    expect([read(PATHS.applied), read(PATHS.replicas)]).toEqual([API, "api\n"]);
  });

  it("it prefers the routes of a master that knows no replicas", async () => {
    const changed = routeLine("web", { copies: 2 });
    agent = agent.rebooted(60);
    await agent.feed({ routes: changed });
    await agent.clock.pass(20);

    expect([read(PATHS.applied), read(PATHS.replicas)]).toEqual([changed, "web 10.32.0.1 80 web-1\n"]);
  });

  it("it stays closed if it was off for long", async () => {
    agent = agent.rebooted(1000);
    await agent.clock.pass(60);

    expect(agent.commands).toEqual([]);
  });

  it("it stays closed if a full disk has kept it from saving a change", async () => {
    const write = agent.files.write.bind(agent.files);
    jest.spyOn(agent.files, "write").mockImplementation((path, ...rest) => {
      if (path.startsWith(PATHS.lasting)) throw new Error("ENOSPC");
      write(path, ...rest);
    });
    expect(await agent.feed({ routes: WEB + API })).toEqual(RELOAD);
    agent = agent.rebooted(60);
    await agent.clock.pass(60);

    expect(agent.commands).toEqual([]);
  });
});
