/** Finds the machines that the user means, without a login to them. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { allHosts, machineName, numberedNames } from "../../../client/cluster/machine-names";
import type { Bastion } from "../../../lib/contracts/output-format";
import { bastionLogin, type Login, machineLogin } from "../../../client/cluster/ssh/login";
import { refusedRoute } from "../../../client/cluster/ssh/records";

/** A machine, and the way to it. */
export interface Machine {
  readonly name: string;
  readonly cluster: DeployedCluster;
  readonly host: string;
}

/** The bastion comes first, because the way to the others leads through it. */
export function machinesOf(cluster: DeployedCluster): Machine[] {
  const nodes = allHosts(cluster).map((host) => ({ name: machineName(cluster, host), cluster, host }));
  const { bastion } = cluster;
  return bastion ? [{ ...loneMachine(bastionLogin(cluster, bastion)), name: "bastion" }, ...nodes] : nodes;
}

/** @throws Error that lists the machines, unless exactly one has this name, address or record */
export function namedMachine(cluster: DeployedCluster, wanted: string): Machine {
  const all = machinesOf(cluster);
  const hosts = [...cluster.masters, ...cluster.agents];
  const numbered = numberedNames(cluster);
  const own = all.filter(({ name }) => name === wanted);
  const others = all.filter((one) => {
    const { address, record } = machineLogin(one.cluster, one.host);
    return [
      numbered.get(one.host),
      address,
      record,
      one.cluster.nodeAddresses?.[hosts.indexOf(one.host)],
    ].includes(wanted);
  });
  const [found, second] = own.length > 0 ? own : others;
  if (found !== undefined && second === undefined) return found;
  throw new Error(
    `MACHINE must be one of ${all.map(({ name }) => name).join(", ")} or the address of only one, got ${JSON.stringify(wanted)}; ` +
      "for a machine that is not deployed yet, add --address",
  );
}

/** A machine that a deploy has refused. The outputs lack it if it is new, and have another address if it has moved. */
export function refusedMachine(record: string): Machine | undefined {
  const route = isRecordName(record) ? refusedRoute(record) : undefined;
  const via = route?.bastion;
  return (
    route && loneMachine(route.machine, via && { host: via.address, port: Number(via.port), user: via.user })
  );
}

/** @throws Error if the name cannot be that of a record */
export function machineAt(record: string, address: string, port: string): Machine {
  if (isRecordName(record))
    return loneMachine({ address, port, record, user: "nobody", keyFile: "/dev/null" });
  throw new Error(
    `MACHINE must be the name, address or instance id of a machine, got ${JSON.stringify(record)}`,
  );
}

function isRecordName(name: string): boolean {
  return /^\w[^\s/"]*$/.test(name);
}

function loneMachine({ address, port, user, keyFile, record }: Login, bastion?: Bastion): Machine {
  const cluster = {
    user,
    privateKeyFile: keyFile,
    sshPort: port,
    instanceIds: new Map([[address, record]]),
    bastion,
    masters: [],
    agents: [],
    fronts: [],
    outdated: [],
  };
  return { name: record, cluster, host: address };
}
