/**
 * All commands, in the order of the help. To add one, write the file `NAME.ts` or `NAME/index.ts` here, export a `command` from it,
 * and add its name to a list.
 */
import { createRequire } from "node:module";
import type { Command } from "commander";

const require = createRequire(__filename);

/** Commands for a deployed cluster. The programs `cdktf-mesos` and `sock-shop` have them. */
export const CLUSTER_COMMANDS: readonly string[] = [
  "status",
  "logs",
  "events",
  "start",
  "stop",
  "restart",
  "images",
  "rollback",
  "connect",
  "renew",
  "replace",
  "backup",
  "restore",
  "move-data",
  "move-volume",
  "add-masters",
  "upload",
  "ssh",
  "open",
  "console",
  "run",
  "exec",
  "health",
  "alerts",
  "silence",
  "lost-machines",
];

/** Commands that need no deployed cluster. The programs `cdktf-mesos` and `cdktf-mesos-tools` have them. */
export const TOOL_COMMANDS: readonly string[] = [
  "new",
  "compose",
  "deploy",
  "diff",
  "destroy",
  "synth",
  "provider",
  "rehearse",
  "lab",
  "guide",
  "plan-guard",
  "reach",
  "draw",
  "image",
];

/** Commands that only the program `sock-shop` has. */
export const SHOP_COMMANDS: readonly string[] = ["load-test"];

/** Loads a command. A program loads only the lists that it needs, so that it starts quickly. */
export function loadCommand(name: string): Command {
  return (require(`./${name}`) as { readonly command: Command }).command;
}
