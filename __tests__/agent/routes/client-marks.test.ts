import { keyOf, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import { bitsOf, networkText } from "../../../lib/contracts/networks";
import { TRAFFIC_RULES } from "../../../machines/runtime/feed/route-tables";
import { PATHS, RoutedAgent, routeLine } from "./routed-agent";

const LINES = { routes: routeLine("web"), replicas: "web 10.32.0.2 80 web-1" };
const verdictsOf = ({ files }: RoutedAgent) => files.read(PATHS.replicas)?.match(/.* gets .*/g) ?? [];

async function ruled(...rules: Omit<TrafficRule, "time">[]): Promise<RoutedAgent> {
  const agent = new RoutedAgent();
  await agent.feed(LINES);
  const all = rules.map(
    (one) => [keyOf(one), { ...one, time: 1, until: one.until && agent.clock.now() + one.until }] as const,
  );
  agent.tables = agent.tables.with(TRAFFIC_RULES, new Map(all));
  // No reload.
  expect(await agent.feed()).toEqual([]);
  return agent;
}

describe("blocks and maintenance on an agent", () => {
  it("give each network the marks of those around it", async () => {
    const agent = await ruled(
      { kind: "maintenance", target: "web", allowed: ["192.0.2.0/24"] },
      { kind: "block", target: "192.0.2.7", environment: "staging", until: 60 },
      { kind: "block", target: "2001:db8::/32", until: 60 },
    );

    expect(verdictsOf(agent).sort()).toEqual([
      "0.0.0.0/0 gets /maintenance:web/",
      "192.0.2.0/24 gets /",
      "192.0.2.7 gets /block:staging/",
      "2001:db8::/32 gets /maintenance:web//block/",
      "::/0 gets /maintenance:web/",
    ]);
  });

  it("end at their time without a master", async () => {
    const agent = await ruled(
      { kind: "block", target: "192.0.2.7", until: 60 },
      { kind: "block", target: "192.0.2.8", until: 120 },
    );
    await agent.clock.pass(59);
    expect(verdictsOf(agent)).toHaveLength(3);
    await agent.clock.pass(2);
    expect(verdictsOf(agent)).toEqual(["192.0.2.8 gets /block/", "::/0 gets /"]);
    await agent.clock.pass(60);
    expect(verdictsOf(agent)).toEqual([]);
  });

  it("close a published port after a reboot too, until their time", async () => {
    const ports = [{ protocol: "tcp", port: 8000, taskPort: 80, cidrs: ["0.0.0.0/0"] }];
    const before = await ruled(
      { kind: "maintenance", target: "web", allowed: ["192.0.2.8"], until: 120 },
      { kind: "block", target: "192.0.2.7", until: 60 },
    );
    const agent = before.rebooted(30);
    agent.restart();
    await agent.feed({ ...LINES, routes: routeLine("web", { ports }) });
    const named = () => agent.files.read(`${PATHS.ports}.nft`)?.match(/192\.0\.2\.\d/g) ?? [];

    expect(named()).toEqual(["192.0.2.7", "192.0.2.8"]);
    await agent.clock.pass(31);
    expect(named()).toEqual(["192.0.2.8"]);
    await agent.clock.pass(60);
    expect(named()).toEqual([]);
  });

  it("hold after a reboot until a master sends others", async () => {
    const agent = (await ruled({ kind: "maintenance", target: "web" })).rebooted(7200);
    agent.restart();
    await agent.feed(LINES);
    expect(verdictsOf(agent)).toHaveLength(2);

    await agent.feed({ [TRAFFIC_RULES]: "" });
    expect(verdictsOf(agent)).toEqual([]);
  });
});

describe("a network", () => {
  it.each([
    ["192.0.2.77/24", "192.0.2.0/24"],
    ["192.0.2.7/32", "192.0.2.7"],
    ["2001:DB8:0:0:0:0:0:1", "2001:db8::1"],
    ["2001:db8:1:2:3::/64", "2001:db8:1:2::/64"],
    ["::1", "::1"],
    ["1:0:2:3:4:5:6:0", "1:0:2:3:4:5:6:0"],
  ])("%s is written as %s", (text, written) => expect(networkText(bitsOf(text) ?? "")).toBe(written));

  it.each([
    "",
    "a",
    "1.2.3",
    "1.2.3.256",
    "010.0.0.1",
    "1.2.3.4/33",
    "1.2.3.4/",
    "1::2::3",
    "1:2:3:4:5:6:7",
    "1:2:3:4::5:6:7:8",
    "12345::",
    "::/129",
  ])("is not %j", (text) => expect(bitsOf(text)).toBeUndefined());
});
