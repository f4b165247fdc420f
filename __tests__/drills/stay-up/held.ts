import * as fs from "node:fs";
import * as path from "node:path";
import type { NodeCluster } from "../../simulation/rehearsal/node-cluster";
import { LAUNCHER } from "../../simulation/rehearsal/shipped-launcher";
import { definitionOf } from "./copy";
import type { Held, Installed } from "./declared-state";

const TASKS = `${LAUNCHER}/tasks`;

/** How much of a journal is shown of what went wrong. */
const JOURNAL_LINES = 60;

/**
 * What the masters that run hold.
 *
 * @param informed masters that took part in the last change of a service, by its name
 */
export function heldOn(nodes: NodeCluster, informed: ReadonlyMap<string, readonly string[]>): Held {
  const masters = runningMasters(nodes);
  const told = [...informed].map(
    ([name, all]) => [name, all.filter((master) => masters.includes(master))] as const,
  );
  return {
    installed: masters.flatMap((master) => installedOn(nodes, master)),
    files: masters.flatMap((master) => otherFilesOn(nodes, master)),
    informed: new Map(told),
  };
}

/** The last lines of the journals of all masters that tell of something. */
export function journals(nodes: NodeCluster, about: readonly string[]): string {
  return runningMasters(nodes)
    .map((address) => `${address}:\n${journal(nodes, address, about)}`)
    .join("\n");
}

function runningMasters({ masters, running }: NodeCluster): string[] {
  return masters.filter((master) => running.includes(master));
}

function installedOn(nodes: NodeCluster, master: string): Installed[] {
  return namesIn(nodes, master, TASKS)
    .filter((file) => file.endsWith(".json"))
    .map((file) => path.basename(file, ".json"))
    .map((task) => ({ master, task, hash: hashOn(nodes, master, task) }));
}

function otherFilesOn(nodes: NodeCluster, master: string): string[] {
  return namesIn(nodes, master, TASKS)
    .filter((file) => !file.endsWith(".json") && !isBarrier(file))
    .map((file) => `${master}:${TASKS}/${file}`);
}

/** Whether it is the link that stops the installers of other formats. */
const isBarrier = (file: string): boolean => file.startsWith(" ");

function hashOn(nodes: NodeCluster, master: string, task: string): string | undefined {
  try {
    const text = fs.readFileSync(nodes.onHost(master, `${TASKS}/${task}.json`), "utf8");
    return definitionOf(JSON.parse(text) as Parameters<typeof definitionOf>[0]);
  } catch {
    return undefined;
  }
}

function namesIn(nodes: NodeCluster, master: string, directory: string): string[] {
  const onHost = nodes.onHost(master, directory);
  return fs.existsSync(onHost) ? fs.readdirSync(onHost) : [];
}

function journal(nodes: NodeCluster, address: string, about: readonly string[]): string {
  const file = nodes.journalOf(address);
  const lines = fs.existsSync(file) ? fs.readFileSync(file, "utf8").trimEnd().split("\n") : [];
  const told = lines.filter((line) => about.some((what) => line.includes(what)));
  return told.slice(-JOURNAL_LINES).join("\n");
}
