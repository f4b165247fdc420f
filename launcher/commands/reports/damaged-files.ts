import { damagedFiles } from "../../model/damage";
import type { Command } from "../command";

/** Prints the path of each damaged file of this master on a line. */
export const listDamagedFiles: Command = {
  usage: "",
  accepts: () => true,
  async run(context) {
    for (const path of damagedFiles(context)) context.print(`${path}\n`);
  },
};
