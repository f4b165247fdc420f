import { basename } from "node:path";

const ALIASES = ["sock-shop", "cdktf-mesos-tools"];

const typed = basename(require.main?.filename ?? "", ".js");

/** The name of the program that the user typed, for help, hints and errors. */
export const COMMAND: string = ALIASES.includes(typed) ? typed : "cdktf-mesos";

/** Whether the user typed `sock-shop`. Its help also lists `load-test`, and its `open` implies `--addresses`, which scripts rely on. */
export const IS_SHOP_ALIAS: boolean = COMMAND === "sock-shop";
