/** The containers of this agent, as Mesos leaves them in the file system. */
import type { Finished } from "../../runtime/system/ports";
import type { Machine } from "../machine";

/** How often the folder of containers is looked for until it exists, in seconds. */
const FOLDER_SEC = 1;

/** Loads rules from standard input. Node makes that a socket, and some versions of nft accept only a file or a pipe there. */
export const LOAD_RULES = ["sh", "-c", "cat | nft --file -"] as const;

/** The folder with a control group for each container. */
const groupsFolder = ({ root }: Machine): string => `${root}/sys/fs/cgroup/mesos`;

export const networkFile = ({ root }: Machine, container: string): string =>
  `${root}/var/lib/mesos/agent/isolators/network/cni/${container}/ns`;

/** The ids of all containers. A new one gets its network a moment later, and before the feed lists it. */
export function containersOf(machine: Machine): string[] {
  // The files of a control group have a dot in their names.
  return machine.files.list(groupsFolder(machine)).filter((name) => /^[\w-]+$/.test(name));
}

export function hasContainer(machine: Machine, container: string): boolean {
  return machine.files.exists(`${groupsFolder(machine)}/${container}`);
}

/** False for a container on the agent's own network, and for one that is only being made or removed. */
export function hasOwnNetwork(machine: Machine, container: string): boolean {
  return machine.files.exists(networkFile(machine, container));
}

/** Runs a program in the network of a container, or without one in that of the agent. It fails if the container has none of its own. */
export function runIn(
  machine: Machine,
  container: string | undefined,
  [program, ...args]: readonly [string, ...string[]],
  input?: string,
): Promise<Finished> {
  const { processes } = machine;
  if (container === undefined) return processes.run(program, args, { input });
  return processes.run("nsenter", [`--net=${networkFile(machine, container)}`, program, ...args], { input });
}

/** Calls a function whenever a container has come or gone. */
export function watchContainers(machine: Machine, changed: () => void): void {
  const folder = groupsFolder(machine);
  if (!machine.files.exists(folder))
    return void machine.clock.after(FOLDER_SEC, () => watchContainers(machine, changed));
  machine.watch(folder, (name) => name.includes(".") || changed());
  changed();
}
