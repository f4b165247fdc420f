import { clusterOf } from "../../../client/cluster/deployed-cluster";
import { agentsFirst, numberedNames } from "../../../client/cluster/machine-names";
import { outageOf } from "../../../cli/commands/renew/reboots";

/** The machines have names, and addresses that end in these numbers. */
function cluster(masters: number[], agents: number[]) {
  const machine = (last: number) => ({ host: `127.0.0.${last}`, name: `host-${last}` });
  const login = { ssh_user: "me", ssh_port: 22, key_file: "/key", outdated: [], urls: [] };
  return clusterOf({ ...login, masters: masters.map(machine), agents: agents.map(machine) }, "/stack");
}

it("a machine with both roles is listed once, as a master", () => {
  expect(Object.fromEntries(numberedNames(cluster([1], [1, 2])))).toEqual({
    "127.0.0.1": "master-1",
    "127.0.0.2": "agent-1",
  });
  expect(agentsFirst(cluster([1], [1, 2]))).toEqual(["127.0.0.2", "127.0.0.1"]);
});

it.each([
  [[1], [1], "; all services will be down until it is back"],
  [[1], [1, 2], "; services that cannot move to another agent will be down until it is back"],
  [[1], [2], ""],
  [[1, 2, 3], [1, 2, 3], ""],
])("the reboot of the first of the masters %j with the agents %j warns: %j", (masters, agents, text) => {
  expect(outageOf(cluster(masters, agents), { host: "127.0.0.1", name: "master-1" })).toBe(text);
});
