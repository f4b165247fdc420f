import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as path from "node:path";
import { isatty } from "node:tty";
import { checkSecrets } from "./secret-checks";
import { exists } from "../../lib/contracts/existence";
import { attempt } from "../../lib/contracts/attempt";
import type { Prompt } from "../ssh-keys/ensure-in-agent";
import { stacksInManifest } from "../stacks/manifest";
import { readStackOrNothing } from "../stacks/stack-files";
import type { Template } from "../stacks/template";
import { ignoreClosedOutput, print, progress } from "../terminal/print";
import { exactSecrets } from "./exact-secrets";
import { awaitStopped, interruptOnAbort, survivingOurEnd } from "./interrupted-terraform";
import { SafeStop } from "./safe-stop";
import { agentEnvironment, type AgentOptions } from "./stack-agent";
import { interruptedDestroy, recordDestroy } from "./unfinished-destroy";

/**
 * Runs Terraform for cdktf, in the stack's folder. cdktf exits right after Ctrl-C, and closes the pseudo-terminal or the pipes
 * that it gave Terraform. Either would kill Terraform before it has written its state, so this process stands between them.
 *
 * @param explain gives the last lines after a script on a machine has failed, for the stack's folder and all that Terraform has printed
 */
export async function supervise(
  program: string,
  args: readonly string[],
  explain: (folder: string, printed: string) => string,
): Promise<void> {
  const folder = process.cwd();
  const stack = path.basename(folder);
  const [cdktf, destroys] = [process.ppid, args[0] === "destroy"];
  const stop = new SafeStop();
  stop.tell = () => undefined;
  ignoreClosedOutput();
  const endRecord = destroys ? recordDestroy(folder, cdktf, stop.signal) : undefined;
  const { device, isForeground } = terminalOf(cdktf);
  const tell = printerOn(device);
  const interrupted = destroys ? interruptedDestroy(folder, cdktf) : undefined;
  if (interrupted !== undefined) {
    progress(`${stack} is not destroyed, because the destroy of ${interrupted} was interrupted`);
    endRecord?.();
    return void (process.exitCode = 1);
  }
  await awaitStopped(folder, stop.signal);
  const changes = args[0] !== "plan";
  const prompt = isForeground ? promptOn(device, stop.signal) : undefined;
  const agent = await addedEnvironment(changes ? readStackOrNothing(folder) : {}, {
    args,
    destroys,
    prompt,
  }).catch((error: unknown) => void progress(`Error: ${(error as Error).message}`));
  if (stop.signal.aborted || agent === undefined) return void (process.exitCode = stop.exitCode ?? 1);

  // A write to a closed terminal only fails, but one to a closed pipe would end Terraform.
  const outputs = [1, 2].map((descriptor) => (isatty(descriptor) && !changes ? "inherit" : "pipe"));
  const env = { ...process.env, ...agent, CDKTF_MESOS_SUPERVISED: "yes" };
  const [file, fileArgs] = changes && isatty(1) ? inOnePipe(program, args) : [program, args];
  const child = spawn(file, fileArgs, { env, stdio: ["inherit", ...outputs], detached: true });
  const chunks: Buffer[] = [];
  child.stdout?.on("data", (data: Buffer) => (chunks.push(data), process.stdout.write(data)));
  child.stderr?.on("data", (data: Buffer) => (chunks.push(data), process.stderr.write(data)));
  interruptOnAbort(child, folder, stop.signal);
  stop.signal.addEventListener("abort", () => {
    if (changes) tell(`${stack}: Terraform ends its running work in the background, and writes its state`);
  });

  const [code] = (await once(child, "close")) as [number | null];
  endRecord?.();
  process.exitCode = stop.exitCode ?? code ?? 1;
  if (code !== 0 && !stop.signal.aborted) {
    const printed = Buffer.concat(chunks).toString();
    if (printed.includes("remote-exec provisioner error"))
      attempt(() => print(`\n${explain(folder, printed)}`));
    if (isatty(1)) pushOutputThrough();
  }
  if (!stop.signal.aborted || !changes) return;
  tell(
    exists("errored.tfstate")
      ? `${stack}: Terraform could not save its state; run the same command again, which prints how to save it`
      : `${stack}: Terraform has stopped; to continue, run the same command again`,
  );
}

/** With two pipes, an error could overtake the end of a long plan. */
function inOnePipe(program: string, args: readonly string[]): [string, string[]] {
  return survivingOurEnd("bash", ["--norc", "-c", 'exec "$@" 2>&1', "terraform", program, ...args]);
}

/** @throws Error if a key cannot be unlocked, or a task would get a wrong secret */
async function addedEnvironment(template: Template, options: AgentOptions): Promise<Record<string, string>> {
  if (!options.destroys) checkSecrets(template, options.args, process.env);
  return { ...(await agentEnvironment(template, options)), ...exactSecrets(options.args, process.env) };
}

/**
 * cdktf drops what is still in its pseudo-terminal when this process exits: after a long plan, that is the error. These blanks exceed the
 * terminal's buffers, so the write ends only when cdktf has read the error. It does not print a line that has no end.
 */
function pushOutputThrough(): void {
  process.stdout.write(" ".repeat(2 ** 16));
}

/** The device of the user's terminal. Without one, ps prints question marks, and the device does not exist. */
function terminalOf(cdktf: number): { device: string; isForeground: boolean } {
  const { stdout, error } = spawnSync("ps", ["-o", "stat=", "-o", "tty=", "-p", String(cdktf)], {
    encoding: "utf8",
  });
  const [state = "", name = "?"] = error ? [] : stdout.trim().split(/\s+/);
  return { device: `/dev/${name}`, isForeground: state.includes("+") };
}

/** cdktf draws over the question of ssh-add, but keeps the lines that this process prints. */
function promptOn(device: string, signal: AbortSignal): Prompt | undefined {
  const announce = (file: string) => print(`Type the passphrase for ${file}, and press Enter.`);
  return runsAlone() ? { device, signal, announce } : undefined;
}

/** Whether cdktf can work on only one stack at a time. Otherwise its question about another stack could take the passphrase as an answer. */
function runsAlone(): boolean {
  const stacks = attempt(() => stacksInManifest("../../manifest.json"));
  return stacks?.every(({ name }, index) => stacks[index + 1]?.dependencies.includes(name) ?? true) ?? false;
}

/** Makes a function that prints a line on a terminal, if it exists, even after cdktf has exited. */
function printerOn(device: string): (text: string) => void {
  const terminal = attempt(() => fs.openSync(device, fs.constants.O_WRONLY | fs.constants.O_NOCTTY));
  return (text) => terminal !== undefined && fs.write(terminal, `\r\n${text}\r\n`, () => undefined);
}
