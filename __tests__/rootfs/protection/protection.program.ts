import {
  AGENT,
  KernelAgent,
  NETWORKS,
  OTHER_AGENT,
  OWNERS_MACHINE,
} from "../../../development/kernel-agent/kernel-agent";
import type { Policy } from "../../../machines/launcher/protection/policies";
import { refusalsIn } from "../../../machines/launcher/protection/refusals";
import { within } from "../../../simulation/lab/within";

const [DB, WEB, OPEN, CACHE, WORKER] = [2, 3, 4, 5, 6].map((last) => `10.32.0.${last}`) as [
  string,
  string,
  string,
  string,
  string,
];
const tcp = (to: string, port: number) => ({ to, protocol: "tcp", port }) as const;

const POLICIES = {
  db: { mode: "enforce" },
  web: {
    mode: "enforce",
    links: [tcp("db", 5432), tcp("edge", 31000), { to: "db", protocol: "udp", port: 5432 }],
  },
  cache: { mode: "enforce", networks: ["blog/back"] },
  worker: { mode: "enforce", networks: ["blog/back"], access: ["routes", "metrics"] },
  edge: { mode: "enforce", hostPorts: [31000], links: [tcp("web", 8080)] },
} satisfies Record<string, Policy>;

const TASKS = [
  `${DB}:5432`,
  `${DB}:5433`,
  `udp:${DB}:5432`,
  `${WEB}:8080`,
  `${OPEN}:8080`,
  `${CACHE}:6379`,
  `${AGENT}:31000`,
];
const MACHINES = [53, 80, 5051, 6781]
  .map((port) => `${AGENT}:${port}`)
  .concat("10.32.0.1:5051", `${OTHER_AGENT}:5051`);
const OUTSIDE = `${OWNERS_MACHINE}:5051`;

describe("an agent with protected tasks", () => {
  let agent: KernelAgent;

  beforeAll(async () => {
    agent = new KernelAgent();
    await agent.start();
    await Promise.all([
      agent.listen(undefined, [53, 80, 5051, 6781, 6784]),
      agent.listen("outside", [5051, 31000]),
      agent.add("db", DB, [5432, 5433, 40000]),
      agent.add("web", WEB, [8080]),
      agent.add("open", OPEN, [8080]),
      agent.add("cache", CACHE, [6379]),
      agent.add("worker", WORKER, [9000]),
      agent.add("edge", AGENT, [31000, 8081], { hostPorts: [31000] }),
      agent.add("plain", AGENT, [31001], { hostPorts: [31001] }),
    ]);
  });
  beforeEach(() => agent.publish(POLICIES));
  afterAll(() => agent.stop());

  it.each([
    ["web", [`${DB}:5432`, `udp:${DB}:5432`, `${WEB}:8080`, `${OPEN}:8080`, `${AGENT}:31000`]],
    ["worker", [`${OPEN}:8080`, `${CACHE}:6379`]],
    ["open", [`${OPEN}:8080`]],
    ["edge", [`${WEB}:8080`, `${OPEN}:8080`, `${AGENT}:31000`]],
    ["plain", [`${OPEN}:8080`]],
    ["outside", [`${AGENT}:31000`]],
    [undefined, TASKS],
  ])("lets %s reach only the declared tasks", async (place, expected) => {
    const targets = place === "outside" ? [`${AGENT}:31000`] : TASKS;

    expect(await agent.reached(place, targets)).toEqual(expected);
  });

  it.each([
    ["web", [`${AGENT}:53`]],
    ["edge", [`${AGENT}:53`]],
    ["worker", [`${AGENT}:53`, `${AGENT}:80`, `${AGENT}:6781`]],
    ["open", MACHINES],
  ])("lets %s reach only the declared ports of machines, and other networks", async (place, expected) => {
    expect(await agent.reached(place, [...MACHINES, OUTSIDE])).toEqual([...expected, OUTSIDE]);
  });

  it.each([
    ["web", []],
    // It has no name server of its own.
    ["edge", [`${AGENT}:53`, `udp:${AGENT}:53`]],
  ] as const)("keeps %s inside the cluster if it is offline", async (name, nameServers) => {
    const targets = [`${WEB}:8080`, `${AGENT}:53`, `udp:${AGENT}:53`, OUTSIDE, `udp:${OUTSIDE}`];
    await agent.publish({ ...POLICIES, [name]: { ...POLICIES[name], isOffline: true } });

    expect(await agent.reached(name, targets)).toEqual([`${WEB}:8080`, ...nameServers]);
  });

  it("lets a task on its network reach only itself at 127.0.0.1", async () => {
    const targets = ["127.0.0.1:8081", "127.0.0.1:6784", "127.0.0.1:31001", "::1:6784"];

    expect(await agent.reached("edge", targets)).toEqual(["127.0.0.1:8081"]);
  });

  it("closes a protected host port on all agents and at 127.0.0.1, but not on other machines", async () => {
    const targets = [`${OTHER_AGENT}:31000`, "127.0.0.1:31000", `${OWNERS_MACHINE}:31000`];

    for (const place of ["open", "plain"])
      expect(await agent.reached(place, targets)).toEqual([`${OWNERS_MACHINE}:31000`]);
    expect(await agent.reached(undefined, targets)).toEqual(targets);
  });

  it.each([
    ["edge", "plain", 31000],
    ["plain", "edge", 31001],
  ])("does not let a UDP flow of %s pass for one of %s", async (owner, other, port) => {
    const ask = `use IO::Socket::IP; use IO::Select;
      $socket = IO::Socket::IP->new(PeerHost => "${AGENT}", PeerPort => ${port}, LocalPort => 20000, Proto => "udp");
      print "answered" if $socket->send("?") && IO::Select->new($socket)->can_read(2)`;

    expect(await agent.run(owner, 'perl -e "$1"', ask)).toBe("answered");
    expect(await agent.run(other, 'perl -e "$1"', ask)).toBe("");
  });

  it("does not let a protected task on its network take the place of a name server", async () => {
    const ask = `use IO::Socket::IP;
      $server = IO::Socket::IP->new(LocalHost => "127.53.0.1", LocalPort => 53, Proto => "udp", ReuseAddr => 1, Blocking => 0) or die $@;
      IO::Socket::IP->new(PeerHost => "127.53.0.1", PeerPort => 53, Proto => "udp")->send("?");
      sleep 1; print "asked" if $server->recv($text, 9)`;

    expect(await agent.run("plain", 'perl -e "$1"', ask)).toBe("asked");
    expect(await agent.run("edge", 'perl -e "$1"', ask)).toBe("");
  });

  it("keeps the ports of an agent closed that the masters have just lost", async () => {
    await agent.publish(POLICIES, [AGENT]);

    expect(await agent.reached("web", [`${OTHER_AGENT}:5051`, OUTSIDE])).toEqual([OUTSIDE]);
  });

  it("closes a protected host port also to packets that arrive at Weave's switch", async () => {
    const stranger = "10.47.0.2";
    await agent.run(
      undefined,
      `ip link add name datapath up type veth peer name switch netns outside
      ip address add 10.47.0.1/24 dev datapath
      printf '%s\\n' 'address add ${stranger}/24 dev switch' 'link set switch up' | ip -netns outside -batch -`,
    );
    try {
      const targets = ["10.47.0.1:31000", "10.47.0.1:31001"];

      expect(await agent.reached("outside", targets)).toEqual(["10.47.0.1:31001"]);
    } finally {
      await agent.run(undefined, "ip link delete datapath");
    }
  });

  it("drops IPv6 from and to a protected task", async () => {
    const [db, open] = ["fe80::2%eth0:5432", "fe80::4%eth0:8080"];

    expect([await agent.reached("open", [db]), await agent.reached("web", [open])]).toEqual([[], []]);
    await agent.publish({});
    expect(await agent.reached("web", [db, open])).toEqual([db, open]);
  });

  it("keeps a connection open while its rules come, change and go", async () => {
    await agent.publish({});
    const talk = `use IO::Socket::IP; $server = IO::Socket::IP->new(LocalPort => 7000, LocalHost => "0.0.0.0", Listen => 1); open F, ">/run/listens";
      $client = $server->accept; open F, ">/run/accepted"; print scalar <$client>`;
    const heard = agent.run("db", 'perl -e "$1"', talk);
    const waitFor = (file: string) => `until [[ -e /run/${file} ]]; do sleep 0.1; done`;
    const said = agent.run(
      "open",
      `${waitFor("listens")}; exec 3<>/dev/tcp/${DB}/7000; ${waitFor("go")}; echo hello >&3`,
    );
    await agent.run(undefined, waitFor("accepted"));

    await agent.publish(POLICIES);
    await agent.run(undefined, "touch /run/go");

    expect(await Promise.all([heard, said])).toEqual(["hello\n", ""]);
  });

  it("only reports in that mode, and names both tasks", async () => {
    await agent.publish({ ...POLICIES, db: { mode: "report" }, web: { mode: "report" } });

    expect(await agent.reached("web", [`${DB}:5433`, `${AGENT}:6784`])).toHaveLength(2);
    expect(await agent.reached("open", [`${DB}:5433`])).toHaveLength(1);
    await within(60, "the report", async () => {
      const report = await agent.run(undefined, "cat /run/cdktf-mesos-protection/refused");
      expect(
        refusalsIn(report, agent.members).map(({ service, to, port }) => `${service} ${to} ${port}`),
      ).toEqual(expect.arrayContaining(["web db 5433", "web undefined 6784", "open db 5433"]));
    });
  });

  it("starts a protected task only once it has its rules", async () => {
    await agent.add("late", "10.32.0.7", [8080]);
    const first = agent.run(
      undefined,
      `echo $$ >/sys/fs/cgroup/mesos/c-late/cgroup.procs; /opt/cdktf-mesos/bin/await-rules required
      nsenter --net=${NETWORKS}/c-late/ns nft list tables`,
    );

    await agent.publish({ ...POLICIES, late: { mode: "enforce" } });

    expect(await first).toBe("table inet cdktf_mesos_task_c-late\n");
  });

  it("keeps the rules while no master publishes, also after a reload of the host's firewall", async () => {
    agent.feed.silence();

    await agent.run(undefined, "nft flush ruleset");

    expect(await agent.reached("open", TASKS.slice(0, -1))).toEqual([`${OPEN}:8080`]);
    await within(30, "the rules of the host", () =>
      agent.run(undefined, "nft list table inet cdktf_mesos_task_c-edge"),
    );
    expect(await agent.reached("edge", [`${DB}:5432`, `${WEB}:8080`])).toEqual([`${WEB}:8080`]);
  });

  it("lets the executor connect again when its agent calls it", async () => {
    const port = [`${AGENT}:5051`];
    expect(await agent.reached("db", port)).toEqual([]);

    await agent.reached(undefined, [`${DB}:40000`]);

    expect(await agent.reached("db", port)).toEqual(port);
  });
});
