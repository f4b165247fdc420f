import { COMMAND } from "../terminal/command-name";

/** Whether `open` implies `--addresses`. Scripts read the shop's addresses from `sock-shop open`. */
export const OPENS_ADDRESSES: true | undefined = COMMAND === "sock-shop" || undefined;
