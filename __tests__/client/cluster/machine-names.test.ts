import { namedMachine } from "../../../cli/commands/accept-host-key/machines";
import { clusterOf, type DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { allHosts, machineName, withMachineNames, withMasters } from "../../../client/cluster/machine-names";
import { findMachine } from "../../../client/cluster/nodes";
import { type MachineOutput, ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { sampleStack } from "../../cli/deploy/progress/sample-stack";

/** Mesos knows the host 192.0.2.N as 10.47.0.N. */
function cluster(masters: MachineOutput[], agents: MachineOutput[]): DeployedCluster {
  const login = { ssh_user: "me", ssh_port: 22, key_file: "/key", outdated: [], urls: [] };
  const addresses = [...masters, ...agents].map(({ host }) => host.replace("192.0.2", "10.47.0"));
  return clusterOf({ ...login, masters, agents, node_addresses: addresses }, "/stack");
}

const at = (last: number, more: Partial<MachineOutput> = {}) => ({ host: `192.0.2.${last}`, ...more });

const namesIn = (deployed: DeployedCluster) => allHosts(deployed).map((host) => machineName(deployed, host));

describe.each([
  ["one server", cluster([at(1)], [at(1)]), ["master-1"]],
  ["a master that runs tasks, and an agent", cluster([at(1)], [at(1), at(2)]), ["master-1", "agent-1"]],
  [
    "hosts with names of their own",
    cluster([at(1, { name: "attic" })], [at(2), at(3, { name: "cellar" })]),
    ["attic", "agent-1", "cellar"],
  ],
  [
    "a host that has taken the name of another",
    cluster([at(1)], [at(2), at(3, { name: "agent-1" })]),
    ["master-1", "192.0.2.2", "agent-1"],
  ],
  [
    "a group on AWS",
    cluster([at(1)], [at(2), at(3, { name_in_group: "agent-big-1" })]),
    ["master-1", "agent-1", "agent-big-1"],
  ],
])("in a cluster with %s", (_what, deployed, names) => {
  const hosts = allHosts(deployed);

  it("each machine has the same name for its host and for the address that Mesos knows", () => {
    expect(namesIn(deployed)).toEqual(names);
    expect(hosts.map((_, index) => machineName(deployed, `10.47.0.${index + 1}`))).toEqual(names);
  });

  it("ssh and accept-host-key take that name", async () => {
    expect(await Promise.all(names.map((name) => findMachine(deployed, name)))).toEqual(hosts);
    expect(names.map((name) => namedMachine(deployed, name).host)).toEqual(hosts);
  });
});

it("commands also take the number of a machine that has another name", async () => {
  const deployed = cluster([at(1, { name: "attic" })], [at(2), at(3, { name_in_group: "agent-big-1" })]);

  expect([await findMachine(deployed, "master-1"), await findMachine(deployed, "agent-2")]).toEqual([
    "192.0.2.1",
    "192.0.2.3",
  ]);
  expect(namedMachine(deployed, "master-1").name).toBe("attic");
});

it("the output of a cluster on AWS has the names of the agents of groups", () => {
  const [output] = ownOutputs(sampleStack().output ?? {});

  expect(output && namesIn(clusterOf(output, "/stack"))).toEqual([
    "master-1",
    "agent-1",
    "agent-2",
    "agent-big-1",
  ]);
});

it("machines keep their names while a command asks only some masters", () => {
  const some = withMasters(cluster([at(1), at(2), at(3)], [at(1), at(4)]), ["192.0.2.3"]);

  expect(["192.0.2.3", "192.0.2.1", "10.47.0.4"].map((host) => machineName(some, host))).toEqual([
    "master-3",
    "master-1",
    "agent-1",
  ]);
});

it.each([
  ["needs 2 CPUs on 10.47.0.2, which has its volumes", "needs 2 CPUs on agent-1, which has its volumes"],
  ["10.47.0.2: cpus 1; 10.47.0.1 leads.", "agent-1: cpus 1; master-1 leads."],
  ["http://10.47.0.2/ 10.47.0.2:5051 10.47.0.2/32 10.47.0.20 10.47.0.2.example.com 192.0.2.2", undefined],
])("the launcher's text %j gets names for the addresses of machines, and nothing else", (text, named) => {
  expect(withMachineNames(cluster([at(1)], [at(2)]), text)).toBe(named ?? text);
});
