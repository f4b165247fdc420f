import type { DeployedCluster } from "../deployed-cluster";
import type { Bastion } from "../../../lib/contracts/output-format";

/** The address, user and key for one SSH login. */
export interface Login {
  readonly address: string;
  readonly port: string;
  readonly user: string;
  readonly keyFile: string;
  /** Name of the record with the host keys. */
  readonly record: string;
}

/** The way to a machine. */
export interface Route {
  readonly machine: Login;
  readonly bastion?: Login;
}

/** The login to a machine: its own values, or else those of the cluster. */
export function machineLogin(cluster: DeployedCluster, host: string): Login {
  const own = cluster.ownLogins?.get(host);
  return {
    address: own?.host ?? host,
    port: String(own?.port ?? cluster.sshPort),
    user: own?.user ?? cluster.user,
    keyFile: own?.key_file ?? cluster.privateKeyFile,
    record: cluster.instanceIds.get(host) ?? host,
  };
}

/** The login to the bastion itself. Its record has the port in its name, because each forwarded port may lead to another bastion. */
export function bastionLogin(
  cluster: Pick<DeployedCluster, "user" | "privateKeyFile">,
  bastion: Bastion,
): Login {
  const { host, port, user = cluster.user, key_file: keyFile = cluster.privateKeyFile } = bastion;
  return { address: host, port: String(port), user, keyFile, record: `${host}:${port}` };
}

/** The keys that machines and the bastion have instead of the cluster's. */
export function otherKeyFiles({ ownLogins, bastion }: DeployedCluster): string[] {
  return [...new Set([bastion, ...(ownLogins?.values() ?? [])].flatMap((one) => one?.key_file ?? []))];
}
