import type { MachineOutput } from "../contracts/output-format";

/** A machine of a Mesos cluster. */
export interface MesosHost {
  /** Address or host name to which the machine that runs Terraform connects. */
  readonly host: string;
  /**
   * Name by which the cluster knows a host of your own: letters, digits, dots and hyphens. Another name is another node.
   *
   * With a name, `host` may change while the node stays. For a host that had no name so far, take its old address. Hosts that
   * share an address need names. Host keys are recorded by the name, so it must be unique among all your clusters.
   *
   * A machine that `MesosCluster` creates has the name by which commands call it, such as `master-1` or `agent-big-2`.
   *
   * @default - `host`
   */
  readonly name?: string;
  /**
   * Id of the machine, like that of an EC2 instance. A changed id means that the machine was replaced: it gets
   * its files again.
   *
   * @default - `name`
   */
  readonly instanceId?: string;
  /**
   * Port to which Terraform connects for SSH.
   *
   * @default - `ssh.port` of the cluster
   */
  readonly port?: number;
  /**
   * User that logs in to this machine, and may use sudo without a password.
   *
   * @default - `ssh.user` of the cluster
   */
  readonly user?: string;
  /**
   * Path of the private key for this machine: absolute, or beginning with `~/`.
   *
   * @default - `ssh.privateKeyFile` of the cluster
   */
  readonly privateKeyFile?: string;
}

/** A symbol, so that it survives copies of the object, and is no property that a program can set. */
const DEFAULT_NAME = Symbol("default name");

/** Names a machine that the program has not named. Only programs read that name, so it changes no state and no record. */
export function withDefaultName(name: string, machine: MesosHost): MesosHost {
  const named = { ...machine, name, [DEFAULT_NAME]: name };
  return named;
}

/** The name that the program has given a machine. */
export function givenName(machine: MesosHost & { readonly [DEFAULT_NAME]?: string }): string | undefined {
  return machine.name === machine[DEFAULT_NAME] ? undefined : machine.name;
}

/** Name of a machine, which stays when its address changes. */
export function machineName(machine: MesosHost): string {
  return givenName(machine) ?? machine.host;
}

/** Id of a machine, which changes when it is replaced. */
export function instanceIdOf(machine: MesosHost): string {
  return machine.instanceId ?? machineName(machine);
}

/** Whether a machine has a name, port, user or key of its own. */
export function hasOwnLogin(machine: MesosHost): boolean {
  const { port, user, privateKeyFile } = machine;
  return [givenName(machine), port, user, privateKeyFile].some((value) => value !== undefined);
}

/** A machine in the outputs. */
export function machineOutput(machine: MesosHost): MachineOutput {
  const [{ host, port, user, privateKeyFile }, name] = [machine, givenName(machine)];
  return { host, instance_id: instanceIdOf(machine), name, port, user, key_file: privateKeyFile };
}

/**
 * Name of the file with the host keys of a machine: its instance id, so that a new machine at the same address has
 * another file. A machine without an id has its own name, or else its address.
 */
export function recordName(machine: MesosHost): string {
  return instanceIdOf(machine).replace(/\//g, "_");
}
