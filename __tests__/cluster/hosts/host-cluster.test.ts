import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, Testing } from "cdktf";

import { MesosTask, WeaveNetwork } from "../../../lib";
import { HostCluster } from "../../../lib/cluster/hosts/host-cluster";
import type { HostClusterProps } from "../../../lib/cluster/hosts/host-cluster-props";
import { testApp } from "../../support/stacks";
import { resourcesOf } from "../../support/template";
import { runsStep } from "../../support/steps";

function hostStack(): TerraformStack {
  const stack = new TerraformStack(testApp(), "home");
  new NullProvider(stack, "Null");
  return stack;
}

function hostCluster(props: Partial<HostClusterProps> = {}, stack = hostStack()): HostCluster {
  return new HostCluster(stack, "Mesos", {
    clusterName: "home",
    masters: [{ host: "192.168.1.11" }],
    agents: [{ host: "192.168.1.12" }, { host: "nas.home.arpa" }],
    ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
    ...props,
  });
}

/** The settings that each host gets, by its address. */
function settings(stack: TerraformStack): Record<string, Record<string, string>> {
  const files = resourcesOf(stack, NullResource).flatMap(({ provisioner = [] }) =>
    provisioner.flatMap(({ file }: { file?: { content: string; connection: { host: string } } }) =>
      file?.content?.startsWith("CLUSTER_NAME") ? [file] : [],
    ),
  );
  return Object.fromEntries(
    files.map(({ content, connection }: { content: string; connection: { host: string } }) => [
      connection.host,
      Object.fromEntries([...content.matchAll(/^(\w+)="(.*)"$/gm)].map(([, name, value]) => [name, value])),
    ]),
  );
}

const locals = (stack: TerraformStack): Record<string, string> =>
  JSON.parse(Testing.synth(stack)).locals as Record<string, string>;

const rulesOf = (stack: TerraformStack, role: "Agent" | "Master"): string =>
  Object.entries(locals(stack)).find(([name]) => name.includes(`${role}Rules`))?.[1] ?? "";

describe("HostCluster", () => {
  it("needs no provider but null", () => {
    const cluster = hostCluster();
    new MesosTask(cluster, "Web", { cluster, taskName: "web", image: "nginx:1" });
    const { resource } = JSON.parse(Testing.synth(TerraformStack.of(cluster))) as { resource: object };

    expect(Object.keys(resource).sort()).toEqual(["null_resource", "terraform_data"]);
  });

  it("gives its nodes addresses on Weave's network, and derives an agent's from its host's", () => {
    const cluster = hostCluster();
    const { "192.168.1.11": master, "192.168.1.12": agent } = settings(TerraformStack.of(cluster));

    expect(cluster.masterUrl).toBe("zk://10.47.255.240:2181/mesos");
    expect(master).toMatchObject({
      MASTERS: "10.47.255.240",
      HOST_ADDRESS: "10.47.255.240",
      MASTER_ID: "1",
      MESOS_QUORUM: "1",
      WEAVE_PEERS: "",
      WEAVE_RANGE: "10.32.0.0/13",
      WEAVE_SUBNET: "10.32.0.0/12",
      WEAVE_MTU: "1376",
      HOST_PORTS: "tcp/5050 tcp/5052 tcp/2181 tcp/2888 tcp/3888 tcp/6783 udp/6783 udp/6784",
    });
    expect(agent).toMatchObject({
      HOST_ADDRESS: "10.40.1.12",
      WEAVE_PEERS: "192.168.1.11",
      MESOS_RESOURCES: "ports:[80-80,31000-32000];spread:[0-999999];format-7:1",
    });
  });

  it("sets a host in both lists up once, with the settings, ports and router of both roles", () => {
    const cluster = hostCluster({ agents: [{ host: "192.168.1.11" }], router: { cidrs: ["0.0.0.0/0"] } });
    const stack = TerraformStack.of(cluster);
    const ids = cluster.node
      .findAll()
      .filter((one) => one instanceof NullResource)
      .map(({ node }) => node.path.replace("home/Mesos/", ""));

    expect(ids).toEqual([
      "192.168.1.11/Node",
      "Master1/Node",
      "Master1/Firewall",
      "Join/Master1",
      "Join/NodeJs/Update",
      "Join/Ready",
      "Routers/Check-Master1",
      "Routers/Master1",
    ]);
    expect(settings(stack)["192.168.1.11"]).toMatchObject({
      NODE_ROLE: "master agent",
      MASTER_ID: "1",
      MESOS_RESOURCES: expect.stringContaining("ports:"),
    });
    expect(rulesOf(stack, "Agent").match(/(?<=tcp dport )(?:2181|6783|443)/g)).toEqual(["2181", "443"]);
  });

  it("has the other agents close the masters' ports only if a master runs tasks", () => {
    const settingWith = (...hosts: string[]) =>
      settings(TerraformStack.of(hostCluster({ agents: hosts.map((host) => ({ host })) })))["192.168.1.12"]
        ?.MASTERS_RUN_TASKS;

    expect([settingWith("192.168.1.12"), settingWith("192.168.1.11", "192.168.1.12")]).toEqual([
      undefined,
      "true",
    ]);
  });

  it("does not open the feed's port on a master", () => {
    const cluster = hostCluster({ agents: [{ host: "192.168.1.11" }] });

    expect(() => cluster.allowToAgents("Own", 5052, ["10.0.0.0/8"], "own")).toThrow(
      "'port' must not be one the machines use among themselves, got 5052",
    );
  });

  it("connects hosts at their addresses for each other", () => {
    const masters = ["203.0.113.1", "10.8.0.2", "10.8.0.3"].map((host) => ({ host }));
    const stack = TerraformStack.of(
      hostCluster({ masters: [{ host: "127.0.0.5", address: "203.0.113.1" }, ...masters.slice(1)] }),
    );

    expect(settings(stack)["10.8.0.2"]?.WEAVE_PEERS).toBe("203.0.113.1 10.8.0.3");
    expect(settings(stack)["127.0.0.5"]?.WEAVE_PEERS).toBe("10.8.0.2 10.8.0.3");
  });

  it("updates all hosts when another one takes the place of a master", () => {
    const peersOf = (master: string) => {
      const stack = TerraformStack.of(hostCluster({ masters: [{ host: master }] }));
      const told = resourcesOf(stack, NullResource).filter(({ triggers }) => "peers" in triggers);
      return told.map(({ triggers, provisioner, depends_on: after }) => [
        after[0].replace(/_[^_]*$/, ""),
        triggers.peers,
        provisioner.at(-1)["remote-exec"].inline.slice(1),
      ]);
    };

    expect(peersOf("192.168.1.21")).toEqual(
      Array(2).fill([
        "null_resource.Mesos_Join_Master1",
        "192.168.1.21",
        [
          `sudo sed -i 's/^WEAVE_PEERS=.*/WEAVE_PEERS="192.168.1.21"/' /etc/cdktf-mesos/node.env`,
          "if systemctl --quiet is-active weave.service; then sudo /opt/cdktf-mesos/bin/node-weave connect 192.168.1.21; fi",
        ],
      ]),
    );
  });

  it("keeps the resources of an agent when the one before it is removed", () => {
    const ids = (agents: string[]) => {
      const stack = TerraformStack.of(hostCluster({ agents: agents.map((host) => ({ host })) }));
      return Object.entries(settings(stack)).find(([host]) => host === "192.168.1.14")?.[1];
    };

    expect(ids(["192.168.1.14"])).toEqual(ids(["192.168.1.13", "192.168.1.14"]));
  });

  it("cleans an agent that leaves the list, by a block that stays and knows which hosts do not come back", () => {
    const stack = TerraformStack.of(hostCluster({ gone: ["192.168.1.13", "old.home.arpa"] }));
    const removal = resourcesOf(stack, { tfResourceType: "terraform_data" }).find(
      ({ input }) => input?.hosts === "${each.value.machine}",
    );

    expect(removal).toMatchObject({
      for_each: { "192.168.1.12": { machine: "192.168.1.12/192.168.1.12", instance_id: "192.168.1.12" } },
      input: { hosts: "${each.value.machine}", root: "/opt/cdktf-mesos" },
      provisioner: [{ "local-exec": { when: "destroy" } }],
    });
    expect(removal).toMatchObject({
      provisioner: [runsStep("clean-host", { access: { gone: ["192.168.1.13", "old.home.arpa"] } })],
    });
  });

  it("records the keys of each host by a name of its own, also if several are set up again with the same id", () => {
    const again = (host: string) => ({ host, instanceId: "2" });
    const cluster = hostCluster({
      masters: [again("192.168.1.11")],
      agents: [again("192.168.1.12"), { host: "192.168.1.13" }],
    });
    const template = Testing.synth(TerraformStack.of(cluster));

    expect(new Set(template.match(/192\.168\.1\.\d+\/[\w.]+/g))).toEqual(
      new Set(["192.168.1.11/192.168.1.11_2", "192.168.1.12/192.168.1.12_2", "192.168.1.13/192.168.1.13"]),
    );
  });

  it("accepts addresses that only Terraform knows", () => {
    const stack = hostStack();
    const made = new NullResource(stack, "Made");
    hostCluster({ masters: [{ host: made.id }], agents: [{ host: "192.168.1.12" }] }, stack);

    expect(settings(stack)["192.168.1.12"]?.WEAVE_PEERS).toBe("${null_resource.Made.id}");
  });

  describe("firewall", () => {
    it("opens Weave's ports and SSH only, and the others on Weave's network", () => {
      const rules = rulesOf(TerraformStack.of(hostCluster()), "Master")
        .split("\n")
        .map((line) => line.trim());

      expect(rules).toEqual([
        "table inet cdktf_mesos",
        "delete table inet cdktf_mesos",
        "table inet cdktf_mesos {",
        "chain input {",
        "type filter hook input priority filter; policy drop;",
        "udp dport 6784 meta ipsec missing drop",
        "ct state established,related accept",
        'iifname "lo" accept',
        "meta l4proto { icmp, ipv6-icmp, igmp } accept",
        "udp dport { 68, 546 } accept",
        "tcp dport $ssh_ports accept",
        ...[5050, 5052, 2181, 2888, 3888].map(
          (port) => `iifname { "weave", "datapath" } ip saddr 10.40.0.0/13 tcp dport ${port} accept`,
        ),
        "meta nfproto ipv4 tcp dport 6783 accept",
        "meta nfproto ipv4 udp dport 6783-6784 accept",
        "meta nfproto ipv4 meta l4proto 50 accept",
        "}",
        "}",
        "",
      ]);
    });

    it.each([
      ["tasks", "10.32.0.0/13"],
      ["nodes", "10.40.0.0/13"],
    ])("lets %s reach the host ports of agents", (_, range) => {
      expect(rulesOf(TerraformStack.of(hostCluster()), "Agent")).toContain(
        `iifname { "weave", "datapath" } ip saddr ${range} tcp dport { 80, 31000-32000 } accept`,
      );
    });

    it("opens a port of the agents to networks, later too", () => {
      const cluster = hostCluster();
      cluster.allowToAgents("Shop", 80, ["192.168.0.0/16", "10.8.0.0/24"], "the shop");
      const stack = TerraformStack.of(cluster);

      expect(rulesOf(stack, "Agent")).toContain(
        '# the shop\n    ip saddr { 192.168.0.0/16, 10.8.0.0/24 } tcp dport 80 accept comment "Shop"\n',
      );
      expect(rulesOf(stack, "Master")).not.toContain("dport 80 ");
      expect(cluster.portsToOpen.at(-1)).toBe("agents: tcp 80 from 192.168.0.0/16, 10.8.0.0/24: the shop");
    });

    it("lists the interface of Weave for a firewall of the owner", () => {
      expect(hostCluster().portsToOpen.filter((line) => line.includes("interface weave"))).toEqual([
        expect.stringMatching(/^masters: all traffic from and to /),
        expect.stringMatching(/^agents: all traffic from and to /),
        expect.stringMatching(/^agents: forwarding from /),
      ]);
    });

    it.each([true, false])(
      "checks the owner's firewall, also for ports that are opened later: %s",
      (firewall) => {
        const cluster = hostCluster({ firewall });
        cluster.allowToAgents("Shop", 80, ["192.168.0.0/16", "10.8.0.0/24"], "the shop");
        const text = Testing.synth(TerraformStack.of(cluster));

        expect(text.match(/sudo \S+\/check-firewall /g)).toHaveLength(3);
        expect(
          text.match(/published in tcp 80 192.168.0.0\/16,10.8.0.0\/24, tcp 80 for the shop/g),
        ).toHaveLength(2);
      },
    );

    it("only keeps strangers from Weave's fast data path, if the owner has a firewall", () => {
      const stack = TerraformStack.of(hostCluster({ firewall: false }));

      for (const role of ["Master", "Agent"] as const)
        expect(rulesOf(stack, role)).toMatch(
          /policy accept;\s+udp dport 6784 meta ipsec missing drop\s+\}\s+\}\s+$/,
        );
    });

    describe.each([true, false])("with firewall: %s", (firewall) => {
      const server = { host: "192.168.1.11" };
      const clusterOf = (...others: { host: string }[]) =>
        hostCluster({ firewall, masters: [server], agents: [server, ...others] });
      const weaveRules = (cluster: HostCluster) =>
        Object.entries(locals(TerraformStack.of(cluster)))
          .filter(([name]) => name.includes("MasterAgentRules"))
          .flatMap(([, rules]) => rules.match(/\S.*(?:6783|l4proto 50).*/g) ?? []);

      it("closes Weave's ports while the host is alone", () => {
        const cluster = clusterOf();

        expect(weaveRules(cluster)).toEqual(
          firewall ? [] : ['iifname != "lo" tcp dport 6783 drop', 'iifname != "lo" udp dport 6783-6784 drop'],
        );
        expect(cluster.portsToOpen.join()).not.toMatch(/6783|ESP/);
      });

      it("opens them for a second host", () => {
        const cluster = clusterOf({ host: "192.168.1.12" });

        expect(weaveRules(cluster)).toEqual(
          firewall
            ? [
                "meta nfproto ipv4 tcp dport 6783 accept",
                "meta nfproto ipv4 udp dport 6783-6784 accept",
                "meta nfproto ipv4 meta l4proto 50 accept",
              ]
            : [],
        );
        expect(cluster.portsToOpen.join()).toContain("tcp 6783");
      });
    });

    it("does not open a port of Mesos", () => {
      expect(() => hostCluster().allowToAgents("Mesos", 5051, ["192.168.0.0/16"], "no")).toThrow(
        /^home\/Mesos: 'port' must not be one the machines use among themselves, got 5051/,
      );
    });
  });

  it.each<[string, Partial<HostClusterProps>, string | RegExp]>([
    [
      "two masters",
      { masters: [{ host: "a" }, { host: "b" }] },
      /'masters' must name 1, 3 or 5 hosts.*got 2\b/,
    ],
    ["no agent", { agents: [] }, "'agents' must name 1 to 1000 hosts, got 0"],
    [
      "an address in place of a host",
      { agents: ["192.168.1.2" as never] },
      `'agents' must be a list like [{ host: "192.168.1.12" }], got ["192.168.1.2"]`,
    ],
    [
      "a master that is twice among the agents",
      { agents: [{ host: "192.168.1.11" }, { host: "192.168.1.11" }] },
      `'agents' must name each host once, got "192.168.1.11" again`,
    ],
    [
      "a host with other settings for each role",
      { agents: [{ host: "192.168.1.11", instanceId: "second" }] },
      /'agents\.instanceId' of "192\.168\.1\.11" must be the same.*got "second"/,
    ],
    [
      "a host in Weave's range",
      { agents: [{ host: "10.40.1.12" }] },
      /'agents' must.*Weave's range, got "10\.40\.1\.12".*weaveRange.*'weave\.ipRange'/,
    ],
    [
      "two hosts with the same end of their address",
      { agents: [{ host: "192.168.1.12" }, { host: "172.16.1.12" }] },
      /different addresses.*got 10\.40\.1\.12 for "192\.168\.1\.12" and "172\.16\.1\.12"/,
    ],
    [
      "text as host",
      { agents: [{ host: "a b" }] },
      `'agents.host' must be an address or a host name, got "a b"`,
    ],
    [
      "a port",
      { agents: [{ host: "192.168.1.12:2222" }] },
      /'agents\.host' must be an IPv4.*got "192\.168\.1\.12:2222"/,
    ],
    [
      "a port of a host that is gone",
      { gone: ["192.168.1.13:22"] },
      /'gone' must be an IPv4.*got "192\.168\.1\.13:22"/,
    ],
    [
      "an address that does not exist",
      { agents: [{ host: "nas.home.arpa", address: "192.168.1.311" }] },
      /'agents\.address' must be an IPv4.*got "192\.168\.1\.311"/,
    ],
  ])("refuses %s", (_, props, message) => {
    const create = () => hostCluster(props);

    expect(create).toThrow(/^home\/Mesos: /);
    expect(create).toThrow(message);
  });

  it("warns of a host that is gone and still in a list", () => {
    const agents = [{ host: "192.168.1.12" }, { host: "192.168.1.13" }];
    const warnings = (gone: string[]) =>
      hostCluster({ agents, gone }).node.metadata.map(({ data }) => String(data));

    expect(warnings(["192.168.1.14"])).toEqual([]);
    expect(warnings(["192.168.1.13", "192.168.1.14"])).toEqual([
      expect.stringMatching(/^'gone' has "192\.168\.1\.13", but 'masters' or 'agents' has it too/),
    ]);
  });

  it.each([
    [undefined, 1376],
    [8916, 8916],
  ])("gives a Weave network of the user's with the MTU %s one of %d", (mtu, expected) => {
    const stack = hostStack();
    const weave = new WeaveNetwork(stack, "Weave", { ipRange: "172.20.0.0/16", mtu });
    hostCluster({ weave }, stack);

    expect(Object.values(settings(stack)).map((one) => Number(one.WEAVE_MTU))).toEqual(
      Array(3).fill(expected),
    );
    expect(weave.mtu).toBe(expected);
  });

  it("refuses a Weave network without encryption", () => {
    const stack = hostStack();
    const weave = new WeaveNetwork(stack, "Weave", { encrypted: false });

    expect(() => hostCluster({ weave }, stack)).toThrow(
      "home/Mesos: 'weave.encrypted' must be true, got false",
    );
  });
});
