import { basename } from "node:path";

const ALIASES = ["sock-shop", "cdktf-mesos-tools"];

const typed = basename(require.main?.filename ?? "", ".js");

/** The name of the program that the user typed, for help, hints and errors. */
export const COMMAND: string = ALIASES.includes(typed) ? typed : "cdktf-mesos";
