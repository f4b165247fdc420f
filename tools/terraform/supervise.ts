import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as path from "node:path";
import { isatty } from "node:tty";
import { ignoreClosedOutput } from "../terminal/closed-output";
import { progress } from "../terminal/print";
import { awaitStopped, interruptOnAbort } from "./interrupted-terraform";
import { SafeStop } from "./safe-stop";
import { interruptedDestroy, recordDestroy } from "./unfinished-destroy";

/**
 * Runs Terraform for cdktf, in the stack's folder. cdktf exits right after Ctrl-C, and closes the pseudo-terminal or the pipes
 * that it gave Terraform. Either would kill Terraform before it has written its state, so this process stands between them.
 */
export async function supervise(program: string, args: readonly string[]): Promise<void> {
  const folder = process.cwd();
  const stack = path.basename(folder);
  const [cdktf, destroys] = [process.ppid, args[0] === "destroy"];
  const stop = new SafeStop();
  stop.tell = () => undefined;
  ignoreClosedOutput();
  const endRecord = destroys ? recordDestroy(folder, cdktf, stop.signal) : undefined;
  const tell = terminalOf(cdktf);
  const interrupted = destroys ? interruptedDestroy(folder, cdktf) : undefined;
  if (interrupted !== undefined) {
    progress(`${stack} is not destroyed, because the destroy of ${interrupted} was interrupted`);
    endRecord?.();
    return void (process.exitCode = 1);
  }
  await awaitStopped(folder, stop.signal);
  if (stop.signal.aborted) return void (process.exitCode = stop.exitCode);

  // A write to a closed terminal only fails, but one to a closed pipe would end Terraform.
  const outputs = [1, 2].map((descriptor) => (isatty(descriptor) ? "inherit" : "pipe"));
  const env = { ...process.env, CDKTF_MESOS_SUPERVISED: "yes" };
  const child = spawn(program, args, { env, stdio: ["inherit", ...outputs], detached: true });
  child.stdout?.on("data", (data: Buffer) => process.stdout.write(data));
  child.stderr?.on("data", (data: Buffer) => process.stderr.write(data));
  interruptOnAbort(child, folder, stop.signal);
  const changes = args[0] !== "plan";
  stop.signal.addEventListener("abort", () => {
    if (changes) tell(`${stack}: Terraform ends its running steps in the background, and writes its state`);
  });

  const [code] = (await once(child, "close")) as [number | null];
  endRecord?.();
  process.exitCode = stop.exitCode ?? code ?? 1;
  if (!stop.signal.aborted || !changes) return;
  tell(
    fs.existsSync("errored.tfstate")
      ? `${stack}: Terraform could not save its state; run the same command again, which prints how to save it`
      : `${stack}: Terraform has stopped; to continue, run the same command again`,
  );
}

/** Makes a function that prints a line on the user's terminal, if there is one, even after cdktf has exited. */
function terminalOf(cdktf: number): (text: string) => void {
  const { stdout } = spawnSync("ps", ["-o", "tty=", "-p", String(cdktf)], { encoding: "utf8" });
  try {
    // without a terminal, ps prints question marks
    const terminal = fs.openSync(`/dev/${stdout.trim()}`, fs.constants.O_WRONLY | fs.constants.O_NOCTTY);
    return (text) => fs.write(terminal, `\r\n${text}\r\n`, () => undefined);
  } catch {
    return () => undefined;
  }
}
