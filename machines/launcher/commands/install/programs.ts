import { FORMAT_OPTION } from "../../../../lib/contracts/format";
import type { Host } from "../../../runtime/system/ports";
import { type Context, Failure } from "../command";

/** Runs systemctl, and returns its output. */
export async function systemctl({ processes }: Host, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await processes.run("systemctl", args);
  if (code === 0) return stdout;
  throw new Failure(`'systemctl ${args.slice(0, 5).join(" ")}' has failed with ${code}: ${stderr.trim()}`);
}

/** Runs a command of the installed launcher, and passes on its messages and its failure. */
export async function runInstalled(
  context: Context,
  name: string,
  ...args: readonly string[]
): Promise<void> {
  const { code, stderr } = await context.processes.run(`${context.paths.root}/bin/${name}`, args);
  context.printError(stderr);
  if (code !== 0) throw new Failure(stderr === "" ? `${name} has failed with ${code}` : "", code);
}

/** Removes the images that this master stores for agents, if it has any. */
export async function removeImageStore(context: Context): Promise<void> {
  if (context.files.exists(`${context.paths.root}/images`))
    await runInstalled(context, "keep-images", "remove", FORMAT_OPTION);
}
