import { basename } from "node:path";

/** Whether the user typed `cdktf-mesos`, and not `sock-shop` or `cdktf-mesos-tools`. */
export const IS_NEUTRAL: boolean = basename(require.main?.filename ?? "") === "cdktf-mesos.js";

/** Name of the command that controls a cluster, for help, hints and errors. */
export const COMMAND: string = IS_NEUTRAL ? "cdktf-mesos" : "sock-shop";

/** Name of the command with the tools that need no cluster, such as `rehearse`. */
export const TOOLS_COMMAND: string = IS_NEUTRAL ? "cdktf-mesos" : "cdktf-mesos-tools";
