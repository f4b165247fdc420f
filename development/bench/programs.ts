import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { settingEnvName } from "../../lib/app/settings/schema";
import { readCdktfJson } from "../../client/stacks/cdktf-json";
import { shellWord } from "../../lib/contracts/shell-word";
import type { Program } from "./measurement";

/** The `app` of cdktf.json in a copy of the repository. tsx keeps its cache in that copy. */
export function ourApp(name: string, copy: string): Program {
  const command = readCdktfJson(copy).app as string;
  return { name, command, directory: copy, env: { TMPDIR: temporaryFolder(copy) } };
}

/** The same as in a new clone: without an earlier output, compiled code or a built launcher. */
export function firstRun(name: string, copy: string): Program {
  const caches = ["code", "launcher"].map((cache) => join(copy, `node_modules/.cache/cdktf-mesos-${cache}`));
  const prepare = () => {
    for (const folder of [...caches, temporaryFolder(copy), join(copy, "cdktf.out")])
      rmSync(folder, { recursive: true, force: true });
    mkdirSync(temporaryFolder(copy));
  };
  return { ...ourApp(name, copy), prepare };
}

/** Our app with the given number of agents. */
export function agentsApp(agents: number, copy: string): Program {
  const app = ourApp(String(agents), copy);
  return { ...app, env: { ...app.env, [settingEnvName("agentCount")]: String(agents) } };
}

/** An app that declares the given number of tasks, in pairs of which one waits for the other. */
export function tasksApp(tasks: number, copy: string): Program {
  const command = `node --require tsx/cjs development/bench/task-app.ts ${tasks}`;
  return { ...ourApp(String(tasks), copy), command };
}

/**
 * The same resources in a project like cdktf's own template, which ts-node type-checks at every run. The template's `npx` and its
 * copying of assets are left out, in its favour.
 */
export function stockApp(name: string, directory: string): Program {
  return { name, command: `node ${shellWord(require.resolve("ts-node/dist/bin.js"))} main.ts`, directory };
}

/** A program that only loads cdktf, as Node does by itself. */
export function bareCdktf(name: string, copy: string): Program {
  return { name, command: `node --eval 'require("cdktf")'`, directory: copy };
}

function temporaryFolder(copy: string): string {
  return join(copy, ".tmp");
}
