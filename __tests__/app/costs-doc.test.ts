import { readFileSync } from "node:fs";
import { join } from "node:path";

import { Testing } from "cdktf";

import { ITEMS, priceTable } from "../../lib/guard/prices";
import { appStacks } from "../support/app";
import { type Block, configurationOf } from "../support/template";

const PAGE = readFileSync(join(__dirname, "../../docs/reference/costs.md"), "utf8");

const HOURS_A_MONTH = 730;

/** The first price in the row of the page that begins with this text. */
function price(row: string): number {
  const line = PAGE.split("\n").find((one) => one.startsWith(`| ${row}`)) ?? "";
  return Number(/\$([\d.]+)/.exec(line)?.[1]);
}

/** Price of an hour of the machines, volumes and public addresses that the stack creates with these settings. */
function hourlyPrice(env: Record<string, string>): number {
  const { aws_instance: instances, aws_eip: addresses } = configurationOf(appStacks(env).mesos)
    .resource as Record<string, Record<string, Block>>;
  const machines = Object.values(instances ?? {}).map(
    ({ instance_type: type, root_block_device: volume, associate_public_ip_address: isPublic }) =>
      price(type as string) +
      (price("gp3 volume") / HOURS_A_MONTH) * (volume.volume_size as number) +
      (isPublic === true ? price("public IPv4 address") : 0),
  );
  const ofAddresses = Object.keys(addresses ?? {}).length * price("public IPv4 address");
  return machines.reduce((sum, one) => sum + one, ofAddresses);
}

describe("docs/reference/costs.md", () => {
  it.each([
    ["t3.small", "t3.small"],
    ["t3.large", "t3.large"],
    ["gp3 volume", ITEMS.volume],
    ["public IPv4 address", ITEMS.address],
    ["application load balancer", ITEMS.loadBalancer],
    ["NAT gateway, without", ITEMS.natGateway],
  ])("has the same price as the table: %s", (row, item) => {
    const lists = priceTable().regions["eu-west-1"] ?? [];

    expect(price(row)).toBe(lists.find(({ prices }) => item in prices)?.prices[item]);
  });

  it("has the output of a synth", () => {
    const { mesos } = appStacks();
    Testing.synth(mesos, true);
    const text = String(mesos.node.findChild("Costs").node.metadata[0]?.data);

    expect(PAGE).toContain(`INFO [mesos/Costs]: ${text.split("\n").slice(0, -1).join("\n")}\n`);
    expect(PAGE).toContain(`has ${Object.keys(priceTable().regions).length} regions`);
  });

  it.each([
    ["[one master that runs tasks]", { CDKTF_MESOS_MASTERS_RUN_TASKS: "true" }],
    ["**the default cluster**", {}],
    ["the [guide]", { CDKTF_MESOS_AGENT_COUNT: "4" }],
    ["3 masters, 3 agents", { CDKTF_MESOS_MASTER_COUNT: "3" }],
    ["3 masters, 5 agents", { CDKTF_MESOS_MASTER_COUNT: "3", CDKTF_MESOS_AGENT_COUNT: "5" }],
  ])("has the price of %s", (row, env) => {
    const hourly = hourlyPrice(env);
    const line = PAGE.split("\n").find((one) => one.startsWith(`| ${row}`));

    expect(line).toContain(`$${hourly.toFixed(2)}`);
    expect(line).toContain(`$${(hourly * HOURS_A_MONTH).toFixed(0)}`);
  });
});
