import type { MachineAccess } from "./provisioner-access";

/** Name of the file with `StateCopySettings` in the folder of a stack whose state the masters store. */
export const STATE_COPY_FILE = "state-copy.json";

/** Lets the provisioners of a plain apply find the state and its copy. */
export interface StateCopySettings {
  readonly stack: string;
  /** The default workspace's state, and the folder with the others, as the backend names them: absolute, or from the stack's folder. */
  readonly stateFile: string;
  readonly workspaces: string;
  /** Names of the clusters that the stack uses. */
  readonly clusters: readonly string[];
  /** If the synth does not know them, each provisioner queries the machines to which it is about to log in. */
  readonly masters?: readonly MachineAccess[];
  /** If so, the provisioners mark the masters only once a command has uploaded a copy from this folder. */
  readonly isOnAws?: boolean;
}

/** The variable with the address of a master on AWS, from which a folder without the current state fetches it. */
export const MASTER_VARIABLE = "CDKTF_MESOS_MASTER";
