import { readFileSync } from "node:fs";
import { join } from "node:path";
import { settingEnvName } from "../../lib/app/settings/schema";
import type { Program } from "./measurement";

const REPOSITORY = join(__dirname, "../..");

/** `main.ts`, started with the command in cdktf.json. */
export function ourApp(name: string): Program {
  const { app } = JSON.parse(readFileSync(join(REPOSITORY, "cdktf.json"), "utf8")) as { app: string };
  const [node, ...args] = app.split(" ");
  if (node !== "node") throw new Error(`cdktf.json: "app" must start node, got ${JSON.stringify(app)}`);
  return { name, args, directory: REPOSITORY };
}

/** `main.ts` with the given number of agents. */
export function agentsApp(agents: number): Program {
  const env = { [settingEnvName("agentCount")]: String(agents) };
  return { ...ourApp(String(agents)), env };
}

/** An app that declares the given number of tasks, in pairs of which one waits for the other. */
export function tasksApp(tasks: number): Program {
  const args = ["--require", "tsx/cjs", join(__dirname, "task-app.ts"), String(tasks)];
  return { name: String(tasks), args, directory: REPOSITORY };
}

/**
 * The same resources in a project like cdktf's own template, which ts-node type-checks at every run. The template's `npx` and its
 * copying of assets are left out, in its favour.
 */
export function stockApp(name: string, directory: string): Program {
  return { name, args: [require.resolve("ts-node/dist/bin.js"), "main.ts"], directory };
}

/** A program that only loads cdktf: the minimum cost of any app. */
export function bareCdktf(name: string): Program {
  return { name, args: ["--eval", 'require("cdktf")'], directory: REPOSITORY };
}
