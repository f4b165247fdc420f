import { cluster } from "../../../client/cluster/chosen-cluster";
import { requestAny } from "../../../client/cluster/launcher";
import { queryReplicas, runningReplica } from "../../../client/cluster/replicas";
import {
  ContainerCommand,
  type ContainerOptions,
  variablesOf,
  wantsTerminal,
} from "../../command-line/container-command";
import { wholeNumber } from "../../command-line/parsers";
import { COMMAND } from "../../../client/terminal/print";
import { chosenReplicas, loginHost } from "./chosen-replicas";
import { enterTask } from "../../../client/cluster/containers/enter-task";

const SHELL = ["/bin/sh", "-c", "if command -v bash >/dev/null; then exec bash; else exec /bin/sh; fi"];

const HELP = `
Put the options before the command. It gets the variables, secrets, user, folder
and limits with which the task has started, and a terminal if your input and
output are one. Otherwise they pass unchanged, and it gets SIGHUP when you press
Ctrl-C or the connection ends. It does not work for jobs, or on agents that AWS
scales.

Examples:
  $ npx ${COMMAND} exec web
  $ npx ${COMMAND} exec db psql -U postgres
  $ npx ${COMMAND} exec -u postgres db pg_dump -Fc app >app.dump

Exit codes:
  0    the command succeeded, or has begun with -d; other codes are its own, or:
  2    it did not run
  126  its program cannot be run
  127  the image has no such program
  130  you pressed Ctrl-C
  255  the connection to the agent failed`;

interface ExecOptions extends ContainerOptions {
  readonly index?: number;
  readonly detach?: boolean;
}

export const command: ContainerCommand = new ContainerCommand("exec")
  .description("Open a shell in a running container, or run a command there.")
  .argument("<service|replica>", "like web, or web-2 for one of its replicas")
  .argument("[command...]", "a program with its arguments (default: a shell)")
  .option("-d, --detach", "run it in the background, without input or output")
  .option("--index <number>", "number of the replica (default: a healthy one)", wholeNumber)
  .addHelpText("after", HELP)
  .action(exec);

async function exec(name: string, given: readonly string[], options: ExecOptions): Promise<void> {
  const { index, user, workdir, detach: isDetached } = options;
  if (isDetached && given.length === 0) throw new Error("--detach needs a command");
  const variables = variablesOf(options);
  const deployed = await cluster();
  const { replica, task } = runningReplica(chosenReplicas(await queryReplicas(deployed), name, index), name);
  const host = await loginHost(deployed, replica, task);
  const { variables: declared } = await requestAny(deployed, "describe-task", { task: replica.task });
  const args = [task.framework, declared.join(" "), ...(given.length > 0 ? given : SHELL)];
  const entry = {
    args,
    variables,
    user,
    workdir,
    isDetached,
    hasTerminal: !isDetached && wantsTerminal(options),
  };
  process.exitCode = await enterTask(deployed, host, entry);
}
