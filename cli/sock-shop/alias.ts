import { COMMAND } from "../../client/terminal/command-name";

/** Whether the user typed `sock-shop`. Its help also lists `load-test`, and its `open` implies `--addresses`, which scripts rely on. */
export const IS_SHOP_ALIAS: boolean = COMMAND === "sock-shop";
