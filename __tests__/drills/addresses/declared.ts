import type { HostAddresses } from "../hosts/host-stack";

/** `context.labAddresses` in the cdktf.json of the lab's copy of the project. */
export interface Declared extends HostAddresses {
  /** The answer of `app`. */
  readonly version: number;
  readonly fixedAddresses?: boolean;
}

export const NODE_IMAGE = "example/node:1";

/** The host ports of two tasks. `edge` runs on each agent, and links to `side`. */
export const [EDGE_PORT, SIDE_PORT] = [31000, 31001];
