/**
 * Keeps a task's secrets out of arguments, which every account of the machine can read.
 *
 * The executor would have them in `--task_environment` and `--task_command`, and pass them on in `--launch_info`. It has them in its
 * environment too, which only root can read, and which health checks need. So that becomes their only way to the task.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/launcher/executor.cpp
 */
import { ARGUMENT_PREFIX, argumentReference } from "../../../lib/contracts/definition-format";
import { type Command, type Environment, type LaunchInfo, variablesOf, withVariables } from "./launch-info";

const [ENVIRONMENT_FLAG, COMMAND_FLAG] = ["--task_environment=", "--task_command="];

/**
 * Changes the arguments with which the agent starts an executor. A variable without a value keeps it from passing on its own. Without
 * `--task_command`, it would pass on the command of the definition, which includes the secrets.
 *
 * @param task the command of the definition, with only the names of its secrets
 * @param file that has this command
 */
export function withoutSecrets(executor: LaunchInfo, task: Command, file: string): LaunchInfo {
  const secrets = new Set(variablesOf(task).flatMap(({ name, type }) => (type === "SECRET" ? name : [])));
  const flags = (executor.command.arguments ?? []).map((flag) => {
    if (flag.startsWith(ENVIRONMENT_FLAG)) {
      const { variables = [] } = JSON.parse(flag.slice(ENVIRONMENT_FLAG.length)) as Environment;
      const hidden = variables.map((one) =>
        secrets.has(one.name) ? { name: one.name, type: "VALUE" } : one,
      );
      return ENVIRONMENT_FLAG + JSON.stringify({ variables: hidden });
    }
    if (!flag.startsWith(COMMAND_FLAG)) return flag;
    const command = JSON.parse(flag.slice(COMMAND_FLAG.length)) as Command;
    const variables = variablesOf(command).map((one) => ({ ...one, secret: undefined }));
    return COMMAND_FLAG + JSON.stringify({ ...command, environment: { variables } });
  });
  if (!flags.some((flag) => flag.startsWith(COMMAND_FLAG))) flags.push(`${COMMAND_FLAG}file://${file}`);
  return { ...executor, command: { ...executor.command, arguments: flags } };
}

/** Gives those variables their values, from the environment of the executor. */
export function withSecrets(info: LaunchInfo, own: ReadonlyMap<string, string>): LaunchInfo {
  const variables = variablesOf(info).map((one) => {
    const value = one.value ?? own.get(one.name);
    if (value === undefined) throw new Error(`the executor lacks the secret ${one.name}`);
    return { ...one, value };
  });
  return withVariables(info, variables);
}

/** The secret arguments of a task's command and health check, by the references that stand in their places. */
export function secretArguments(own: ReadonlyMap<string, string>): Map<string, string> {
  const secretArgs = [...own].filter(([name]) => name.startsWith(ARGUMENT_PREFIX));
  return new Map(secretArgs.map(([name, value]) => [argumentReference(name), value]));
}

export function withSecretArguments(command: Command, secretArgs: ReadonlyMap<string, string>): Command {
  const insert = (arg: string) => secretArgs.get(arg) ?? arg;
  return {
    ...command,
    value: command.value && insert(command.value),
    arguments: command.arguments?.map(insert),
  };
}
