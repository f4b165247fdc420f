import { deriveKeys, type Keys } from "../../runtime/router/keys";
import type { RouterSettings } from "../../runtime/router/routes";
import type { Machine } from "../machine";
import { type RouterPaths, routerPaths } from "./paths";

/** An agent with the router. An installation restarts this program, so the settings never change while it runs. */
export interface Router extends Machine {
  readonly paths: RouterPaths;
  readonly options: RouterSettings;
  readonly secret: string;
  readonly keys: Keys;
}

/** Reads the router's settings, and creates its folders. */
export function openRouter(machine: Machine): Router {
  const { files } = machine;
  const paths = routerPaths(machine.root);
  const [settings, secret] = [files.read(paths.settings), files.read(paths.secret)?.replace(/\n+$/, "")];
  if (!settings || !secret)
    throw new Error(`the router needs ${paths.settings} and ${paths.secret}, but one is missing or empty`);
  const options = JSON.parse(settings) as RouterSettings;
  files.makeFolder(paths.run, 0o755);
  for (const folder of [paths.private, paths.lasting]) files.makeFolder(folder, 0o700);
  return { ...machine, paths, options, secret, keys: deriveKeys(secret, options) };
}

/** The output of a command that must succeed. Its words have no spaces. */
export async function outputOf({ processes }: Machine, command: string): Promise<string> {
  const [program = "", ...args] = command.split(" ");
  const { code, stdout, stderr } = await processes.run(program, args);
  if (code !== 0) throw new Error(`'${command}' exits with ${code}: ${stderr.split("\n", 1)[0]}`);
  return stdout;
}
