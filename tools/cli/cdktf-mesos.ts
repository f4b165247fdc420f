import { createRequire } from "node:module";
import { program } from "commander";
import { toolCommands } from "./tool-commands";
import { addTools, runTool } from "./tools-program";

const require = createRequire(__filename);

program
  .name("cdktf-mesos")
  .description("Run your application on a Mesos cluster: try it out, inspect it and control it.");

const tools = toolCommands();
if (tools.some((tool) => tool.name() === process.argv[2])) {
  addTools(tools);
  runTool();
} else {
  // loaded only here, so that the tools start faster
  const { clusterCommands } = require("./cluster-commands") as typeof import("./cluster-commands");
  const { addClusterCommands, runClusterCommand } =
    require("../bin/programs") as typeof import("../bin/programs");
  program.commandsGroup("Commands for a deployed cluster:");
  addClusterCommands(clusterCommands());
  program.commandsGroup("Other commands:").helpCommand(true);
  addTools(tools);
  runClusterCommand();
}
