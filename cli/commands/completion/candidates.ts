import type { Command } from "commander";
import { COMMANDS, loadCommand } from "..";
import { addClusterOptions, commandIn } from "../../command-line/cluster-options";
import { clusterSummaries } from "../../../client/stacks/template";
import { readProject, stackNames } from "../../../client/stacks/stack-files";

/**
 * The completions of the last of these arguments. Without any, the shell offers files. It runs no synth and asks no machine, so that Tab
 * stays quick.
 */
export function candidates(args: readonly string[], project: string): string[] {
  const begun = args.at(-1) ?? "";
  const before = args.slice(0, -1);
  if (before.includes("--")) return [];
  const all = before.at(-1) === "--stack" ? stackNames(project) : candidatesAfter(before, begun, project);
  return [...new Set(all)].filter((word) => word.startsWith(begun) && /^[\w.-]+$/.test(word));
}

function candidatesAfter(before: readonly string[], begun: string, project: string): readonly string[] {
  const name = commandIn(before);
  if (name === undefined) {
    if (!begun.startsWith("-")) return [...COMMANDS.map((one) => one.name), "help"];
    return before.includes("help") ? ["--all"] : ["--help", "--version"];
  }
  const listed = COMMANDS.find((one) => one.name === name);
  if (listed === undefined) return [];
  const command = loadCommand(name);
  const shared = listed.kind === "cluster" ? addClusterOptions(command.createCommand()).options : [];
  const options = [...command.createHelp().visibleOptions(command), ...shared];
  const wantsValue = (word?: string) =>
    options.find(
      ({ required, long, short }) => required && word !== undefined && [long, short].includes(word),
    );
  const open = wantsValue(before.at(-1));
  if (open !== undefined) return open.argChoices ?? [];
  if (begun.startsWith("-")) return options.flatMap(({ long, short }) => long ?? short ?? []);
  const own = before.slice(before.indexOf(name) + 1);
  const given = own.filter((word, index) => !word.startsWith("-") && !wantsValue(own[index - 1]));
  return argumentValues(command, given.length, begun, project);
}

/** The values of an argument, by the words in its name. */
function argumentValues(command: Command, position: number, begun: string, project: string): string[] {
  const argument =
    command.registeredArguments[position] ?? command.registeredArguments.find((one) => one.variadic);
  if (argument === undefined) return [];
  const takes = (word: string) => argument.name().includes(word);
  const stacks = stackNames(project);
  const templates = takes("service") || takes("volume") ? [...readProject(project).values()] : [];
  const tasks = templates.flatMap(clusterSummaries).flatMap(([, cluster]) => cluster.tasks ?? []);
  const services = takes("service") ? tasks.map(({ name }) => name) : [];
  const takesApplication = /\bapplications?\b/.test(argument.description);
  return [
    ...(argument.argChoices ?? []),
    ...(takes("stack") ? stacks : []),
    ...(takesApplication ? tasks.flatMap(({ application }) => application ?? []) : []),
    ...(takes("volume") ? tasks.flatMap(({ volumes = [] }) => volumes.map(({ name }) => name)) : []),
    ...(services.some((name) => name.startsWith(begun)) ? services : shortNames(services, begun)),
  ];
}

/** The ends of names, from the first word that begins so. */
function shortNames(names: readonly string[], begun: string): string[] {
  return names
    .filter((name) => name.includes(`-${begun}`))
    .map((name) => name.slice(name.indexOf(`-${begun}`) + 1));
}
