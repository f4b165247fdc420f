import type { Command } from "commander";
import { drawCommand } from "../commands/draw";
import { guideCommand } from "../commands/guide";
import { imageCommand } from "../commands/image";
import { labCommand } from "../commands/lab";
import { newCommand } from "../commands/new";
import { planGuardCommand } from "../commands/plan-guard";
import { providerCommand } from "../commands/provider";
import { reachCommand } from "../commands/reach";
import { rehearseCommand } from "../commands/rehearse";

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
