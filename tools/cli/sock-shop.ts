import { program } from "commander";
import { loadTestCommand } from "../commands/load-test";
import { cluster } from "../cluster-client/chosen-cluster";
import { clusterCommands } from "./cluster-commands";
import { addClusterCommands, runClusterCommand } from "../bin/programs";

program
  .name("sock-shop")
  .description(
    "Inspect and control the services on a deployed cluster: those of Sock Shop, and any other task that your stacks declare.",
  );
addClusterCommands([...clusterCommands(), loadTestCommand(cluster)]);
runClusterCommand();
