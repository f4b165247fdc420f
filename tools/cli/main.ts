import { program } from "commander";
import { toolCommands } from "./tool-commands";
import { addTools, runTool } from "./tools-program";

program.name("cdktf-mesos-tools").description("Testing kit, rehearsal and daily commands for cdktf-mesos.");
addTools(toolCommands());
runTool();
