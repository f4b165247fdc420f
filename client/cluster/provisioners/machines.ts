/** Turns the input of a provisioner into machines. */
import { canReach } from "../../../lib/contracts/existence";
import {
  type DeclaredAccess,
  type ProvisionerAccess,
  storedBastion,
  storedMachines,
} from "../../../lib/contracts/provisioner-access";
import { expandHome } from "../../ssh-keys/read-key";
import type { KeyAgent } from "../deployed-cluster";
import type { Login } from "../ssh/login";
import { Machine, type MachineContext } from "../ssh/machine";
import { agentWith } from "./keys";
import { ownSlot, scratchFolder, terraformPid } from "./terraform-run";

/** The machines of an access, which can log in once `loadKeys` has resolved. */
export interface Machines {
  /** In the order of the input. */
  readonly machines: Machine[];
  readonly bastion?: Machine;
  readonly timeoutSec: number;
  /** A folder for temporary files. */
  readonly scratch: string;
  /** @throws Error with the fix, if a key cannot be used */
  loadKeys(): Promise<void>;
}

/** @param shares whether they open connections for the other provisioners of this run, and use theirs */
export function machinesOf(access: ProvisionerAccess, { shares }: { readonly shares: boolean }): Machines {
  const declared = declaredOf(access);
  const { gone = [] } = declared;
  const agents = new Map<string, KeyAgent>();
  const own = shares ? ownSlot() : undefined;
  // The folder of the run is removed even if this process is killed.
  const scratch = scratchFolder(own?.folder);
  const timeoutSec = Number(declared.timeoutSec);
  const context: MachineContext = { agents, scratch, slot: own, timeoutSec, terraformPid: terraformPid() };
  const loginOf = (one: DeclaredAccess["machines"][number]): Login => ({
    address: one.host,
    port: one.port || declared.port,
    user: one.user || declared.user,
    keyFile: one.keyFile || declared.keyFile,
    record: one.record,
  });
  const via = declared.bastion;
  const bastion = via?.host ? loginOf({ ...via, record: `${via.host}:${via.port}` }) : undefined;
  const machines = declared.machines.map((one) => {
    const [name, place] = [one.name || one.host, one.port ? `${one.host} port ${one.port}` : one.host];
    return new Machine({ machine: loginOf(one), bastion }, context, name, place, gone.includes(name));
  });
  const keyFiles = [declared, ...machines.map(({ route }) => route.machine), bastion ?? declared].map(
    ({ keyFile }) => keyFile,
  );
  return {
    machines,
    bastion: bastion && new Machine({ machine: bastion }, context, bastion.address, bastion.address),
    timeoutSec,
    scratch,
    async loadKeys() {
      for (const file of keyFiles) if (!agents.has(file)) agents.set(file, await agentWith(file));
    },
  };
}

/** Corrects the logins in a state by what the program has now. */
export function declaredOf(access: ProvisionerAccess): DeclaredAccess {
  if (!("stored" in access)) return access;
  const { stored, hosts = [], keyVariable = "" } = access;
  const machines = storedMachines(stored.hosts).map((old) => {
    const now = hosts.find((one) => (one.name ?? one.host) === (old.name || old.host));
    return now === undefined ? old : { ...now, record: old.record };
  });
  const keyFile = canReach(expandHome(stored.key_file))
    ? stored.key_file
    : (process.env[keyVariable] ?? access.keyFile) || stored.key_file;
  return {
    machines,
    user: stored.user,
    port: stored.port,
    keyFile,
    bastion: storedBastion(stored),
    gone: access.gone,
    timeoutSec: "0",
  };
}
