/** The follower with the real nftables, conntrack and ss. */
import { followAddresses } from "../../../machines/agent/addresses/follower";
import { runInEach } from "../../../machines/agent/addresses/networks";
import { AllAddresses } from "../../../machines/agent/addresses/replica-addresses";
import type { Follower } from "../../../machines/agent/follower";
import { addressesOf, permissionsOf } from "../../../machines/agent/protection/permissions";
import { rulesOf } from "../../../machines/agent/protection/rules";
import type { Policy } from "../../../machines/launcher/protection/policies";
import { ADDRESSES, type ServiceAddress } from "../../../machines/runtime/feed/network-tables";
import { Tables } from "../../../machines/runtime/feed/table";
import { replica, stateOf, tablesOf as namesOf } from "../names/states";
import { type Request, SmallNetwork } from "./small-network";

const CONTAINERS = { web: "10.32.0.2", db1: "10.32.0.3", db2: "10.32.0.4", other: "10.32.0.5" };
const { db1, db2 } = CONTAINERS;
const FIXED = "241.2.3.4";
const PROTOCOLS = ["tcp", "udp"] as const;

const network = new SmallNetwork();
let follower: Follower;

const tablesOf = (row?: Omit<ServiceAddress, "address">): Tables =>
  new Tables().with(ADDRESSES, new Map(row && [["db", { address: FIXED, ...row }]]));
const serve = (row?: Omit<ServiceAddress, "address">) => follower.apply(tablesOf(row));
const restart = (wake = (): void => undefined) => void (follower = followAddresses(network.machine, wake));

/** All tasks are protected, and only `web` links to `db`. */
function protect(): void {
  const members = Object.entries(CONTAINERS).map(([container, address]) => ({
    container,
    address,
    service: container.replace(/\d/, ""),
    agent: "10.47.0.1",
    startedAt: 0,
  }));
  const policies = new Map<string, Policy>(members.map(({ service }) => [service, { mode: "enforce" }]));
  policies.set("web", {
    mode: "enforce",
    links: PROTOCOLS.map((protocol) => ({ to: "db", protocol, port: 7000 })),
  });
  const mac = /ether (\S+)/.exec(network.run("agent", "ip link show weave"))?.[1];
  const values = {
    agent: "10.47.0.1",
    machines: "10.47.0.1",
    agent_mac: mac,
    node_macs: mac,
    weave: "10.32.0.0/24",
  };
  const defined = Object.entries(values).map(([name, value]) => `define ${name} = ${value}\n`);
  for (const one of members) {
    const rules = rulesOf(one, permissionsOf(members, policies)(one.service), addressesOf(members, policies));
    network.run(one.container, "nft --file -", `${defined.join("")}${rules}\n`);
  }
}

beforeAll(async () => {
  await network.start(CONTAINERS);
  protect();
  restart();
});
afterAll(() => network.stop());

it("ends no open connection when the first service gets its address", async () => {
  expect(await network.ask("web", db1, { key: "early" })).toBe("db1");

  await serve({ targets: [db2] });

  expect(await network.ask("web", db1, { key: "early" })).toBe("db1");
});

describe.each(["web", "agent"])("in the network of %s", (client) => {
  const ask = (request?: Request) => network.ask(client, FIXED, request);
  const askBoth = async (key: string) => [
    await ask({ key }),
    await ask({ key: `${key} udp`, protocol: "udp" }),
  ];

  it.each(PROTOCOLS)("%s reaches all targets", async (protocol) => {
    await serve({ targets: [db1, db2] });
    const answers = new Set<string>();

    for (let count = 0; count < 60; count++) answers.add(await ask({ protocol }));

    expect([...answers].sort()).toEqual(["db1", "db2"]);
  });

  it("a service without a target refuses, until it has one", async () => {
    await serve({ targets: [] });
    expect(await askBoth("refused")).toEqual(["ECONNREFUSED", "EPERM"]);

    await serve({ targets: [db1] });
    expect(await ask({ key: "refused udp", protocol: "udp" })).toBe("db1");
  });

  it("flows stay with a replica that drains, and end with it", async () => {
    await serve({ targets: [db1] });
    await askBoth("old");

    await serve({ targets: [db2], draining: [db1] });
    expect([await askBoth("old"), await askBoth("new")].flat()).toEqual(["db1", "db1", "db2", "db2"]);
    await serve({ targets: [db2], stopping: [db1] });
    expect(await askBoth("old")).toEqual(["db1", "db2"]);
    await serve({ targets: [db2] });
    expect(await ask({ key: "old", onlyWaits: true })).toBe("ECONNABORTED");
    expect(await askBoth("new")).toEqual(["db2", "db2"]);
  });

  it("a new process keeps the flows of replicas that run, and ends the others", async () => {
    await serve({ targets: [db1] });
    await askBoth("kept");

    restart();
    await serve({ targets: [db2], draining: [db1] });
    expect(await askBoth("kept")).toEqual(["db1", "db1"]);
    restart();
    await serve({ targets: [db2] });
    expect(await askBoth("kept")).toEqual(["ECONNABORTED", "db2"]);
  });
});

it("the address of a replica follows it, and goes to the others while it does not run", async () => {
  const tables = (running: string[], targets = running): Tables => {
    const state = stateOf(running.map((address, index) => replica(`db-${index + 1}`, address)));
    const row = { address: FIXED, targets, draining: running.filter((one) => !targets.includes(one)) };
    return namesOf(state, { aliases: { db: "blog _replicas.shop-db" } }).with(
      ADDRESSES,
      new Map([["db", row]]),
    );
  };
  const [, first = "", second = ""] = new AllAddresses().of(tables([db1, db2]))?.keys() ?? [];
  const askBoth = async () => [await network.ask("web", first), await network.ask("web", second)];

  await follower.apply(tables([db1, db2], [db1]));
  expect(await askBoth()).toEqual(["db1", "db2"]);
  expect(await network.ask("other", first)).toBe("silence");
  await network.ask("web", first, { key: "replica" });

  await follower.apply(tables([db2]));
  expect(await askBoth()).toEqual(["db2", "db2"]);
  expect(await network.ask("web", first, { key: "replica", onlyWaits: true })).toBe("ECONNABORTED");

  await follower.apply(tables([]));
  expect(await askBoth()).toEqual(["ECONNREFUSED", "ECONNREFUSED"]);
});

it("closes more sockets than fit into one filter", async () => {
  await serve({ targets: [db1] });
  for (let count = 0; count < 210; count++) await network.ask("web", FIXED);

  await serve({ targets: [] });

  expect(network.run("web", `ss --tcp --numeric --no-header dst ${FIXED}`)).toBe("");
});

it("keeps a command's errors out of the lines of its output", async () => {
  const command = ["sh", "-c", "printf 'one '; echo summary >&2; echo line; exit 3"];

  expect(await runInEach(network.machine, ["web"], command)).toEqual([
    { network: "web", hasFailed: true, output: "one line\nsummary" },
  ]);
});

it("opens no undeclared connection, but lets a replica reach itself", async () => {
  await serve({ targets: [db1] });

  const answers = await Promise.all(["other", "db2", "db1"].map((from) => network.ask(from, FIXED)));

  expect(answers).toEqual(["silence", "silence", "db1"]);
  expect(await network.ask("other", FIXED, { protocol: "udp" })).toBe("EPERM");
  expect(network.run("other", "nft list set inet cdktf_mesos_task_other to_task")).toContain(
    `${db1} . tcp . 7000`,
  );
});

it("loads the agent's rules again after a reload of its firewall", async () => {
  let woken = (): void => undefined;
  const nextWake = () => new Promise<void>((done) => (woken = done));
  const tables = tablesOf({ targets: [db1] });
  restart(() => woken());
  await Promise.all([nextWake(), follower.apply(tables)]);
  await follower.apply(tables);

  network.run("agent", "nft flush ruleset");
  await nextWake();
  await follower.apply(tables);

  expect(await network.ask("agent", FIXED)).toBe("db1");
});

it("removes the rules and the route with the last address, even those of an earlier process", async () => {
  await serve({ targets: [db1] });
  expect(network.run("agent", `ip route get ${FIXED}`)).toContain("src 10.32.0.1");

  restart();
  await serve();

  for (const name of ["web", "agent"])
    expect(network.run(name, "nft list tables")).not.toContain("addresses");
  expect(network.run("agent", "ip route")).not.toContain("240.");
});
