import { HostCluster } from "../../../../lib/cluster/hosts/host-cluster";
import type { Template } from "../../../../client/stacks/template";
import type { Values } from "../../../../client/terraform/plan";
import { planOf, summaryOf, synthesized, textOf } from "./plans";

const OFFICE = "203.0.113.0/24";

describe("on your own hosts", () => {
  /** `planOf` evaluates no functions, so the networks stand in for the hash of the rules. */
  function openTo(cidr: string, firewall = true): Template {
    const hosts = [{ host: "192.0.2.1" }];
    const props = {
      clusterName: "demo",
      ssh: { privateKeyFile: "/keys/own" },
      masters: hosts,
      agents: hosts,
      router: { cidrs: [cidr] },
      firewall,
    };
    const text = JSON.stringify(synthesized((stack) => new HostCluster(stack, "Cluster", props)));
    return JSON.parse(
      text.replace(/"rules":"\$\{sha256[^"]*"/g, `"rules":"${cidr} ${firewall}"`),
    ) as Template;
  }
  const office = openTo(OFFICE);

  it("a plan says who can reach the routes after a change of router.cidrs", () => {
    expect(textOf(planOf(office, openTo("0.0.0.0/0")))).toContain(
      "Open      the firewall of demo changes; afterwards, ports 80 and 443 of the routers: open to EVERYONE (0.0.0.0/0)",
    );
  });

  it("it says if the firewall is turned off", () => {
    expect(textOf(planOf(office, openTo(OFFICE, false)))).toContain(
      "afterwards, each host port: open to EVERYONE (0.0.0.0/0, ::/0) unless your own firewall closes it",
    );
  });

  it("it says nothing at a first deploy, at a destroy, or if the rules stay", () => {
    const plans = [
      planOf(undefined, office),
      planOf(office, undefined),
      planOf(office, office, { replace: /Firewall/ }),
    ];

    expect(plans.flatMap((plan) => summaryOf(plan).openings ?? [])).toEqual([]);
  });
});

describe("on AWS", () => {
  const rule = (port: number, cidr_ipv4: string | null): Values => ({
    security_group_id: "sg-1",
    ip_protocol: "tcp",
    from_port: port,
    to_port: port,
    cidr_ipv4,
  });

  function openings(before: Values[], after: Values[], isSensitive = false): readonly string[] | undefined {
    const type = "aws_vpc_security_group_ingress_rule";
    const resource_changes = [
      ...before.map((one) => ({ actions: ["delete"], before: one })),
      ...after.map((one) => ({
        actions: ["create"],
        after: one,
        after_sensitive: { cidr_ipv4: isSensitive },
      })),
    ].map((change, index) => ({ address: `${type}.r${index}`, type, mode: "managed", change }));
    return summaryOf({ plan: { resource_changes } }).openings;
  }

  it("a plan names only the networks and ports that are new", () => {
    const after = [
      rule(80, OFFICE),
      rule(80, "0.0.0.0/0"),
      rule(443, "0.0.0.0/0"),
      rule(22, OFFICE),
      rule(5050, null),
    ];

    expect(openings([rule(80, OFFICE)], after)).toEqual([
      "new rules let EVERYONE (0.0.0.0/0) connect to tcp 80, tcp 443",
      `new rules let ${OFFICE} connect to tcp 22`,
    ]);
    expect(openings([], after)).toBeUndefined();
  });

  it("it hides a sensitive network", () => {
    expect(openings([rule(5050, null)], [rule(22, OFFICE)], true)).toEqual([
      "new rules let (sensitive) connect to tcp 22",
    ]);
  });
});
