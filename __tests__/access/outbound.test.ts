import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import * as cdktf from "cdktf";
import { Aspects, Lazy, TerraformStack, TerraformVariable, Token } from "cdktf";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { transpile, ModuleKind } from "typescript";

import * as library from "../../lib";
import { MesosTask, OutboundProtocol, type OutboundRule, SecurityGuard } from "../../lib";
import { MesosStack, readContext, StateLocation } from "../../lib/app";
import { halfOpenRules, reachability, reachText } from "../../cli/inspect/reach";
import { pages } from "../docs/pages";
import { testApp, testCluster, testStack } from "../support/stacks";
import { allResources, type Block, configurationOf } from "../support/template";
import { chartOf } from "../cli/inspect/draw/chart";

const MAIL = { port: 587, cidrs: ["0.0.0.0/0"] };

function stackWith(outbound: (stack: TerraformStack) => OutboundRule[] | undefined): TerraformStack {
  const stack = testStack();
  const cluster = testCluster(stack, { outbound: outbound(stack) });
  cluster.addScalingGroup("Burst", { agentType: "t3.large", maxCount: 2 });
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1" });
  return stack;
}

/** The rules of `outbound` by their addresses. */
function rulesOf(stack: TerraformStack): Record<string, Block> {
  const rules = allResources(stack).filter(({ id }) => id.includes("_Outbound_"));
  return Object.fromEntries(rules.map(({ type, id, block }) => [`${type}.${id}`, block]));
}

function lines(stack: TerraformStack): string[] {
  return Object.values(rulesOf(stack))
    .map((rule) => {
      const peer = rule.for_each ?? rule.cidr_ipv4 ?? rule.referenced_security_group_id;
      return `${rule.security_group_id} ${rule.ip_protocol} ${rule.from_port}-${rule.to_port} ${peer}`;
    })
    .map((line) => line.replace(/\$\{aws_security_group\.Cluster_Firewall_Agents_\w+\.id\}/, "agents"))
    .sort();
}

/** Runs the first program of a page of the manual, and returns its stack. */
function programOf(path: string): TerraformStack {
  const { code } = pages().find((page) => page.path === path)?.blocks[0] ?? { code: "" };
  const app = testApp();
  const modules: Record<string, unknown> = {
    "cdktf-mesos": library,
    cdktf: { ...cdktf, App: jest.fn(() => app) },
  };
  const run = new Function("require", "exports", transpile(code, { module: ModuleKind.CommonJS }));
  run((name: string) => modules[name] ?? jest.requireActual(name), {});
  return app.node.children.find(TerraformStack.isStack) as TerraformStack;
}

describe("outbound", () => {
  it("opens the ports of the manual's example, as the guard, reach and draw see it", () => {
    const stack = programOf("docs/outbound.md");
    Aspects.of(stack).add(new SecurityGuard());
    const chart = chartOf(stack);
    const template = configurationOf(stack);
    const ways = reachability(template).map(reachText);

    expect(ways.filter((way) => !/> payments-|tcp (80|443) /.test(way))).toEqual([
      "payments-agents > 192.0.2.0/24: udp 8125-8126 over the internet",
      "payments-agents > DatabaseGroup: tcp 5432",
      "payments-agents > internet: tcp 587 over the internet",
    ]);
    expect(halfOpenRules(template)).toEqual([]);
    for (const label of ["port 5432", "port 587", "udp 8125-8126"]) expect(chart).toContain(label);
    expect(chart).not.toContain("port 443");
  });

  it("changes only the rules of an entry that is added, removed or moved", () => {
    const entries = (stack: TerraformStack): OutboundRule[] => [
      MAIL,
      { port: 5432, securityGroupId: new TerraformVariable(stack, "first", {}).stringValue },
      { port: 5432, securityGroupId: new TerraformVariable(stack, "second", {}).stringValue },
      { port: 53, protocol: OutboundProtocol.UDP, cidrs: ["10.1.0.2/32", "10.2.0.2/32"] },
    ];
    const all = stackWith(entries);
    const fewer = stackWith((stack) => entries(stack).slice(2).reverse());
    const none = stackWith(() => undefined);
    const others = (stack: TerraformStack) =>
      allResources(stack)
        .filter(({ id }) => !/_Outbound_|_Release_/.test(id))
        .map(({ id, block }) => [id, { ...block, depends_on: undefined }]);
    const waiting = allResources(all).filter(({ block }) => /_Outbound_/.test(String(block.depends_on)));

    expect([all, fewer].map((stack) => lines(stack).length)).toEqual([7, 4]);
    expect(rulesOf(all)).toMatchObject(rulesOf(fewer));
    expect(others(all)).toEqual(others(none));
    expect(waiting.map(({ id }) => id)).toContainEqual(expect.stringContaining("Launcher_Teardown_Services"));
    expect(waiting.filter(({ id }) => !id.includes("_Launcher_"))).toEqual([]);
  });

  it("accepts tokens, also lazy ones and those of another stack", () => {
    let late: { readonly id: string } | undefined = undefined;
    const stack = stackWith((scope) => {
      const other = new TerraformStack(scope.node.root, "data");
      new AwsProvider(other, "Aws");
      const variable = (name: string) => new TerraformVariable(scope, name, {});
      return [
        { port: variable("port").numberValue, securityGroupId: new SecurityGroup(other, "Db").id },
        { port: 1, cidrs: variable("networks").listValue },
        { port: 2, cidrs: [`${variable("address").stringValue}/32`] },
        { port: 3, securityGroupId: Lazy.stringValue({ produce: () => (late as { id: string }).id }) },
      ];
    });
    late = { id: "sg-3" };
    (stack.node.root as cdktf.App).synth();

    expect(lines(stack)).toEqual([
      expect.stringMatching(
        /^\$\{data\.terraform_remote_state\..*Db.* tcp \$\{var.port\}-\$\{var.port\} agents$/,
      ),
      expect.stringMatching(/^agents tcp \$\{var.port\}-\$\{var.port\} \$\{data\.terraform_remote_state\./),
      "agents tcp 1-1 ${toset(var.networks)}",
      "agents tcp 2-2 ${var.address}/32",
      "agents tcp 3-3 sg-3",
      "sg-3 tcp 3-3 agents",
    ]);
  });

  it.each<[unknown, string]>([
    [MAIL, "'outbound' must be a list of objects, got an object"],
    [Token.asList("${var.rules}"), "'outbound' must be a list known at synth, got a token"],
    [[{ ...MAIL, cidr: "x" }], `'outbound[0].cidr' is not a property`],
    [[{ cidrs: MAIL.cidrs }], "'outbound[0].port' must be a number, got nothing"],
    [[MAIL, { ...MAIL, port: 0 }], "'outbound[1].port' must be a whole number from 1 to 65535, got 0"],
    [[{ ...MAIL, lastPort: 25 }], "'outbound[0].lastPort' must be a whole number from 587 to 65535, got 25"],
    [[{ ...MAIL, protocol: "icmp" }], `must be OutboundProtocol.TCP or OutboundProtocol.UDP, got "icmp"`],
    [[{ port: 587, cidrs: [] }], "'outbound[0]' must have 'cidrs' or 'securityGroupId', got neither"],
    [[{ port: 587, cidrs: ["smtp.example.com"] }], `'outbound[0].cidrs' must hold networks like`],
    [
      [{ port: 1, cidrs: ["10.33.0.0/16"] }],
      `outside the tasks' own network 10.32.0.0/12, got "10.33.0.0/16"`,
    ],
    [[{ port: 1, securityGroupId: "database" }], `must be an id like "sg-0123456789abcdef0", got "database"`],
    [[{ ...MAIL, description: "Bob's" }], "'outbound[0].description' must be at most 255 letters"],
    [[{ ...MAIL, port: 443 }], "must not repeat a rule that every cluster has, got tcp 443 to 0.0.0.0/0"],
    [
      [MAIL, { ...MAIL, lastPort: 587, protocol: OutboundProtocol.TCP }],
      "test/Cluster: 'outbound[1]' must not repeat a rule of 'outbound[0]', got tcp 587 to 0.0.0.0/0 twice",
    ],
  ])("refuses %j", (outbound, message) => {
    expect(() => testCluster(testStack(), { outbound: outbound as OutboundRule[] })).toThrow(message);
  });

  it("accepts overlaps that AWS accepts, and warns of port 25 and of the quota", () => {
    const warnings = (outbound: OutboundRule[]) =>
      testCluster(testStack(), { outbound }).node.metadata.map(({ data }) => data as string);
    const many = (length: number) => Array.from({ length }, (_, index) => ({ ...MAIL, port: 1000 + index }));
    const overlaps = [
      { ...MAIL, port: 443, protocol: OutboundProtocol.UDP },
      { ...MAIL, port: 80, lastPort: 1000 },
      { port: 443, cidrs: ["10.0.0.0/8"] },
    ];

    expect(warnings([...overlaps, ...many(46)])).toEqual([]);
    expect(warnings([{ ...MAIL, port: 25 }, ...many(49)])).toEqual([
      expect.stringContaining("'outbound[0]' opens port 25, which AWS blocks"),
      expect.stringContaining("'outbound' adds 50 rules to the 11 that the agents have, but AWS allows 60"),
    ]);
  });

  it("is a setting of the demo shop, except on hosts of your own", () => {
    const outbound = [{ port: 53, protocol: "udp", cidrs: ["192.0.2.53/32"] }];
    const { settings, artifacts, ...options } = readContext({}, { outbound });
    const state = StateLocation.from("/nowhere", undefined, {});
    const hosts = { user: "me", masters: ["a"], agents: ["b"] };

    expect(lines(new MesosStack(testApp(), "mesos", settings, state, artifacts, options))).toEqual([
      "agents udp 53-53 192.0.2.53/32",
    ]);
    expect(() => readContext({}, { outbound: [{ ...MAIL, protocol: "TCP" }] })).toThrow(
      'context.outbound[0].protocol in cdktf.json must be "tcp" or "udp", got "TCP"',
    );
    expect(() => readContext({}, { outbound, hosts })).toThrow("does not go together with context.hosts");
  });
});
