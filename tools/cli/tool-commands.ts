import type { Command } from "commander";
import { drawCommand } from "./draw";
import { guideCommand } from "./guide";
import { imageCommand } from "./image";
import { labCommand } from "./lab";
import { newCommand } from "./new";
import { planGuardCommand } from "./plan-guard";
import { providerCommand } from "./provider";
import { reachCommand } from "./reach";
import { rehearseCommand } from "./rehearse";

/** The commands that need no deployed cluster. `cdktf-mesos` and `cdktf-mesos-tools` both have them. */
export function toolCommands(): Command[] {
  return [
    newCommand(),
    providerCommand(),
    rehearseCommand(),
    labCommand(),
    guideCommand(),
    planGuardCommand(),
    reachCommand(),
    drawCommand(),
    imageCommand(),
  ];
}
