/** The machines to which a provisioner logs in. Every text may come from Terraform, so an empty one counts as absent. */

/** A machine. Its user, port and key are absent if they are the cluster's. */
export interface MachineAccess {
  readonly host: string;
  /** Name of the file with its host keys: its instance id, so that a new machine at the same address has another file. */
  readonly record: string;
  /** The name by which `gone` knows it; absent if that is `host`. */
  readonly name?: string;
  readonly user?: string;
  readonly port?: string;
  readonly keyFile?: string;
}

/** Machines and their logins, as the program has them. */
export interface DeclaredAccess {
  readonly machines: readonly MachineAccess[];
  readonly user: string;
  readonly port: string;
  readonly keyFile: string;
  readonly bastion?: {
    readonly host: string;
    readonly port: string;
    readonly user?: string;
    readonly keyFile?: string;
  };
  /** How long to wait for a machine that boots, in seconds. */
  readonly timeoutSec: string;
  /** Names of the hosts that do not come back. */
  readonly gone?: readonly string[];
}

/** The logins in the input of a resource with a destroy-time provisioner. States of all formats have these. */
export interface StoredLogins {
  /** For `storedMachines`. */
  readonly hosts: string;
  readonly user: string;
  readonly port: string;
  readonly key_file: string;
  /** ADDRESS or ADDRESS/USER/KEY; empty if there is none. */
  readonly bastion: string;
  readonly bastion_port: string;
}

/** The logins of the last deploy, and what the program knows better. A destroy-time provisioner can refer to no variable or resource. */
export interface StoredAccess {
  readonly stored: StoredLogins;
  /** The path of the key in the program, or the default of its variable. The last deploy may have run on another computer. */
  readonly keyFile?: string;
  /** The environment variable that sets that variable. */
  readonly keyVariable?: string;
  /** Hosts of your own, which may have moved or got another login. */
  readonly hosts?: readonly Omit<MachineAccess, "record">[];
  readonly gone?: DeclaredAccess["gone"];
}

/** The logins of a provisioner during a deploy, or at a destroy. */
export type ProvisionerAccess = DeclaredAccess | StoredAccess;

/** Reads a list in a state. It has ADDRESS/RECORD or ADDRESS/RECORD/NAME/USER/PORT/KEY for each machine, with blanks in between. */
export function storedMachines(list: string): MachineAccess[] {
  return (list.match(/\S+/g) ?? []).map((entry) => {
    const [host = "", record = "", name, user, port, ...key] = entry.split("/");
    return { host, record, name, user, port, keyFile: storedPath(key) };
  });
}

/** Reads the bastion in a state. */
export function storedBastion({ bastion, bastion_port: port }: StoredLogins): DeclaredAccess["bastion"] {
  const [host, user, ...key] = bastion.split("/");
  return host ? { host, port, user, keyFile: storedPath(key) } : undefined;
}

function storedPath(parts: readonly string[]): string {
  return parts.join("/").replaceAll("%20", " ");
}
