import { halfOpenRules, reachability, reachText } from "../../../../cli/inspect/reach";

type Resources = Record<string, Record<string, Record<string, unknown>>>;

const RULE = { protocol: "tcp", from_port: 80, to_port: 80 };

/** Two machines in a public subnet, `web` and `db`, with groups of that name. */
function machines(more: Resources = {}, web: object = {}): Resources {
  const group = (name: string) => [`\${aws_security_group.${name}.id}`];
  return {
    aws_subnet: { main: { cidr_block: "10.0.0.0/24" } },
    aws_route_table: { main: { route: [{ cidr_block: "0.0.0.0/0", gateway_id: "igw-1" }] } },
    aws_route_table_association: {
      main: { subnet_id: "${aws_subnet.main.id}", route_table_id: "${aws_route_table.main.id}" },
    },
    aws_security_group: { web: {}, db: {} },
    aws_instance: {
      web: {
        subnet_id: "${aws_subnet.main.id}",
        vpc_security_group_ids: group("web"),
        associate_public_ip_address: true,
        ...web,
      },
      db: { subnet_id: "${aws_subnet.main.id}", vpc_security_group_ids: group("db") },
    },
    ...more,
  };
}

function texts(resource: Resources): string[] {
  return reachability({ resource }).map(reachText);
}

/** Everybody may reach the web server, by a rule inside its group. */
const OPEN_WEB: Resources = {
  aws_security_group: { web: { ingress: [{ ...RULE, cidr_blocks: ["0.0.0.0/0"] }] }, db: {} },
};

describe("reachability", () => {
  it("is empty without rules", () => {
    expect(texts(machines())).toEqual([]);
  });

  it.each<[string, object, Resources, string]>([
    ["a public address", {}, {}, "internet > web: tcp 80 over the internet"],
    ["none", { associate_public_ip_address: false }, {}, "vpc > web: tcp 80"],
    [
      "an Elastic IP",
      { associate_public_ip_address: false },
      { aws_eip: { web: { instance: "${aws_instance.web.id}" } } },
      "internet > web: tcp 80 over the internet",
    ],
    [
      "one its subnet gives it",
      { associate_public_ip_address: undefined },
      { aws_subnet: { main: { cidr_block: "10.0.0.0/24", map_public_ip_on_launch: true } } },
      "internet > web: tcp 80 over the internet",
    ],
    ["one, and no route to it", {}, { aws_route_table: { main: {} } }, "vpc > web: tcp 80"],
    [
      "one, in a subnet without a table of its own",
      {},
      { aws_route_table_association: {} },
      "vpc > web: tcp 80",
    ],
    [
      "one, by a route of its own",
      {},
      {
        aws_route_table: { main: {} },
        aws_route: {
          main: {
            route_table_id: "${aws_route_table.main.id}",
            destination_cidr_block: "0.0.0.0/0",
            gateway_id: "igw-1",
          },
        },
      },
      "internet > web: tcp 80 over the internet",
    ],
    [
      "one, in a subnet that was there",
      { subnet_id: "subnet-1" },
      {},
      "internet > web: tcp 80 over the internet",
    ],
  ])("from the internet is computed for a machine with %s", (_, web, more, text) => {
    expect(texts(machines({ ...OPEN_WEB, ...more }, web))).toEqual([text]);
  });

  it("of a load balancer includes the internet unless it is internal", () => {
    const balancer = (internal: boolean) => ({
      ...machines(OPEN_WEB),
      aws_instance: {},
      aws_lb: {
        web: {
          internal,
          subnets: ["${aws_subnet.main.id}"],
          security_groups: ["${aws_security_group.web.id}"],
        },
      },
    });

    expect(texts(balancer(false))).toEqual(["internet > web: tcp 80 over the internet"]);
    expect(texts(balancer(true))).toEqual(["vpc > web: tcp 80"]);
  });

  it("between machines needs a rule at both ends, of whatever kind", () => {
    const into = {
      aws_security_group_rule: {
        in: {
          ...RULE,
          type: "ingress",
          security_group_id: "${aws_security_group.db.id}",
          source_security_group_id: "${aws_security_group.web.id}",
        },
      },
    };
    const out = {
      aws_security_group: {
        web: { egress: [{ ...RULE, protocol: "-1", cidr_blocks: ["10.0.0.0/8"] }] },
        db: {},
      },
    };

    expect(texts(machines(into))).toEqual([]);
    expect(texts(machines({ ...into, ...out }))).toEqual(["web > 10.0.0.0/8: all", "web > db: tcp 80"]);
  });

  it("is listed once, by the widest rule, with the reasons of all", () => {
    const ingress = [
      { ...RULE, cidr_blocks: ["0.0.0.0/0"], description: "web" },
      { ...RULE, to_port: 90, cidr_blocks: ["0.0.0.0/0", "0.0.0.0/0"], description: "more web" },
    ];

    expect(
      reachability({ resource: machines({ aws_security_group: { web: { ingress }, db: {} } }) }),
    ).toMatchObject([
      { from: "internet", to: "web", traffic: { first: 80, last: 90 }, why: ["web", "more web"] },
    ]);
  });

  it.each([
    ['${toset(["203.0.113.7/32"])}', ["203.0.113.7/32"]],
    ["${toset(var.a)}", ["var.a"]],
    // a range beside a variable is not overlooked
    ['${toset(concat(var.a, ["0.0.0.0/0"]))}', ["internet", "var.a"]],
    ["${toset(local.a)}", ["toset(local.a)"]],
  ])("resolves the networks of %s to %j", (forEach, networks) => {
    const rule = {
      for_each: forEach,
      security_group_id: "${aws_security_group.web.id}",
      cidr_ipv4: "${each.value}",
      ip_protocol: "tcp",
      from_port: 80,
      to_port: 80,
    };

    expect(texts(machines({ aws_vpc_security_group_ingress_rule: { web: rule } }))).toEqual(
      networks.map((network) => `${network} > web: tcp 80 over the internet`),
    );
  });

  it("of a host without a security group follows the default group", () => {
    const ingress = [{ ...RULE, cidr_blocks: ["0.0.0.0/0"] }];
    const closed = machines({}, { vpc_security_group_ids: undefined });

    expect(texts({ ...closed, aws_default_security_group: { default: {} } })).toEqual([]);
    expect(texts({ ...closed, aws_default_security_group: { default: { ingress } } })).toEqual([
      "internet > default: tcp 80 over the internet",
    ]);
  });

  it.each<[string, object, Resources]>([
    ["its own", { associate_public_ip_address: false, ipv6_address_count: 1 }, {}],
    [
      "its subnet",
      { associate_public_ip_address: false },
      { aws_subnet: { main: { cidr_block: "10.0.0.0/24", assign_ipv6_address_on_creation: true } } },
    ],
  ])("from the internet includes an IPv6 address, %s", (_, web, more) => {
    expect(texts(machines({ ...OPEN_WEB, ...more }, web))).toEqual([
      "internet > web: tcp 80 over the internet",
    ]);
  });

  it("out of a private subnet uses any outbound route", () => {
    const egress = [{ ...RULE, cidr_blocks: ["0.0.0.0/0"] }];
    const routed = (route: object[]) =>
      texts(
        machines(
          { aws_security_group: { web: { egress }, db: {} }, aws_route_table: { main: { route } } },
          { associate_public_ip_address: false },
        ),
      );

    expect(routed([])).toEqual(["web > vpc: tcp 80"]);
    expect(routed([{ cidr_block: "0.0.0.0/0", gateway_id: "igw-1" }])).toEqual(["web > vpc: tcp 80"]);
    expect(routed([{ cidr_block: "0.0.0.0/0", nat_gateway_id: "nat-1" }])).toEqual([
      "web > internet: tcp 80 over the internet",
    ]);
  });

  it.each([
    ["aws_launch_template", { vpc_security_group_ids: ["sg-1"] }, "vpc_security_group_ids"],
    ["aws_lambda_function", { vpc_config: [{ security_group_ids: ["sg-1"] }] }, "security_group_ids"],
    ["aws_network_interface_sg_attachment", { security_group_id: "sg-1" }, "security_group_id"],
  ])("fails for %s, which it does not know", (type, args, argument) => {
    expect(() => reachability({ resource: machines({ [type]: { more: args } }) })).toThrow(
      new Error(
        `${type}.more has '${argument}', but reach does not know who can connect to a resource of the type ${type}`,
      ),
    );
  });

  it("fails for a balancer without a group", () => {
    expect(() => reachability({ resource: { aws_lb: { web: { subnets: ["subnet-1"] } } } })).toThrow(
      new Error(
        "aws_lb.web must have security groups, got none; add them, because without any it is unknown who can connect",
      ),
    );
  });
});

describe("halfOpenRules", () => {
  it("reports traffic that only one end allows", () => {
    const group = "${aws_security_group.db.id}";
    const egress = [{ ...RULE, to_port: 90, security_groups: [group] }];

    expect(
      halfOpenRules({ resource: machines({ aws_security_group: { web: { egress }, db: {} } }) }),
    ).toEqual([
      "aws_security_group.web allows web to send tcp 80-90 to db, but db may not receive all of it",
    ]);
  });
});
