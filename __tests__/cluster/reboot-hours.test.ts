import { HostCluster, type HostClusterProps, type MesosClusterProps } from "../../lib";
import type { TerraformStack } from "cdktf";
import { testCluster, testStack } from "../support/stacks";
import { type Block, configurationOf } from "../support/template";

const OFF = { trigger: undefined, command: "sudo rm -f /etc/cdktf-mesos/reboots", output: undefined };

const on = (counts: string, hours: string) => ({
  trigger: `${counts} ${hours}`,
  command: `echo '${counts} ${hours}' | sudo tee /etc/cdktf-mesos/reboots >/dev/null`,
  output: hours,
});

/** The parts of a stack that concern reboots. */
function planOf(stack: TerraformStack) {
  const { resource, output } = configurationOf(stack);
  const [, ready] =
    Object.entries<Block>(resource.null_resource).find(([id]) => id.includes("Join_Ready")) ?? [];
  return {
    trigger: ready?.triggers.reboots,
    command: ready?.provisioner.at(-1)["remote-exec"].inline[1],
    output: Object.values<Block>(output)[0]?.value.reboot_hours,
  };
}

function onAws(props: Partial<MesosClusterProps>) {
  const stack = testStack();
  testCluster(stack, { agentCount: 2, ...props });
  return planOf(stack);
}

function onHosts(props: Partial<HostClusterProps>) {
  const stack = testStack();
  const machines = { masters: [{ host: "192.168.1.10" }], agents: [{ host: "192.168.1.11" }] };
  new HostCluster(stack, "Cluster", {
    clusterName: "demo",
    ...machines,
    ssh: { privateKeyFile: "/key" },
    ...props,
  });
  return planOf(stack);
}

describe("rebootHours", () => {
  it.each([
    ["at night by default", {}, on("2 1", "02:00-05:00")],
    ["off if it says so", { rebootHours: "off" }, OFF],
    ["as given", { rebootHours: "22:00-24:00 Europe/Berlin" }, on("2 1", "22:00-24:00 Europe/Berlin")],
  ])("is on AWS %s", (_, props, plan) => expect(onAws(props)).toEqual(plan));

  it("is off on hosts of your own, unless it is given", () => {
    expect(onHosts({})).toEqual(OFF);
    expect(onHosts({ rebootHours: "23:00-01:00" })).toEqual(on("1 1", "23:00-01:00"));
  });

  it.each([
    ["2-5", `be two different times of day, or "off", got "2-5"; write "02:00-05:00"`],
    ["03:00-03:00", "be two different times of day"],
    ["02:00-25:00", "be two different times of day"],
    ["02:00-05:00 Mars", 'end with a known time zone, got "02:00-05:00 Mars"; give a name like'],
    [
      "02:00-05:00 europe/berlin",
      'end with a known time zone, got "02:00-05:00 europe/berlin"; write "Europe/Berlin"',
    ],
  ])("must not be %s", (rebootHours, rule) => {
    expect(() => onHosts({ rebootHours })).toThrow(`Cluster: 'rebootHours' must ${rule}`);
  });
});
