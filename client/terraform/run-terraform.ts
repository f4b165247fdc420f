import { spawn } from "node:child_process";
import { once } from "node:events";
import { totalmem } from "node:os";
import * as path from "node:path";
import { createInterface } from "node:readline";
import { OPERATION_VARIABLE } from "../../machines/protocol/requests/operations";
import { dataEnvironment } from "../stacks/data-folder";
import { useFolderFor } from "../stacks/folder-lock";
import { operationId } from "../system/current-operation";
import { exactSecrets } from "./exact-secrets";
import { interruptOnAbort, survivingOurEnd } from "./interrupted-terraform";
import { terraformToStart } from "./provide-terraform";
import { diagnosticsIn } from "./diagnostics";

/** With this, Go collects garbage less often. A plan then takes a fifth less time, but Terraform and its providers need more memory. */
const LESS_COLLECTING = totalmem() > 12 * 2 ** 30 ? { GOGC: "400" } : {};

/** Options for one run of Terraform. */
export interface RunOptions {
  /** Folder of the stack. */
  readonly folder: string;
  /** More environment variables. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Text for its standard input. */
  readonly input?: string;
  /** Makes Terraform end its running work, write its state, and exit. */
  readonly signal: AbortSignal;
  /** Called with each line of both outputs. */
  readonly onLine?: (line: string) => void;
  /** Called with the id of its process. */
  readonly onStart?: (pid: number) => void;
}

/** A run of Terraform that has ended. */
export interface TerraformRun {
  /** Its exit code; 1 if it was interrupted or killed. */
  readonly code: number;
  /** Lines of its standard output. */
  readonly output: readonly string[];
  /** Lines of its error output. */
  readonly errors: readonly string[];
}

/** A command of Terraform has failed. */
export class TerraformFailure extends Error {
  constructor(
    public readonly stackName: string,
    public readonly command: string,
    public readonly run: TerraformRun,
  ) {
    super(`terraform ${command} failed in the stack ${stackName}:\n${run.errors.join("\n").trim()}`);
  }

  /** Whether a failed condition has this one of `ERROR_CODES`. */
  public hasCode(code: string): boolean {
    return diagnosticsIn(this.run.errors).some(({ detail }) => detail.includes(code));
  }
}

/**
 * Runs Terraform in a session of its own, where no signal of the terminal reaches it.
 *
 * @throws Error if it cannot be started
 */
export async function runTerraform(
  args: readonly string[],
  { folder, environment, input, signal, onLine, onStart }: RunOptions,
): Promise<TerraformRun> {
  if (signal.aborted) return { code: 1, output: [], errors: [] };
  const program = terraformToStart();
  const env: NodeJS.ProcessEnv = {
    ...LESS_COLLECTING,
    ...process.env,
    ...dataEnvironment(folder),
    ...environment,
    [OPERATION_VARIABLE]: operationId(),
  };
  // with this option in the environment, any init could overwrite a state
  const isForced = args[0] === "init" && `${env.TF_CLI_ARGS} ${env.TF_CLI_ARGS_init}`.includes("-force-copy");
  const [command, commandArgs] = args[0] === "apply" ? survivingOurEnd(program, args) : [program, args];
  const child = spawn(command, isForced ? [...commandArgs, "-force-copy=false"] : commandArgs, {
    cwd: folder,
    env: { ...env, ...exactSecrets(args, env) },
    detached: true,
  });
  // Terraform may exit before it has read its input
  child.stdin.on("error", () => undefined).end(input);
  if (child.pid !== undefined) onStart?.(child.pid);
  if (child.pid !== undefined && args[0] === "apply")
    child.once("close", useFolderFor(path.join(folder, "../.."), child.pid));
  const [output, errors] = [child.stdout, child.stderr].map((stream) => {
    const lines: string[] = [];
    createInterface(stream).on("line", (line) => void (lines.push(line), onLine?.(line)));
    return lines;
  }) as [string[], string[]];
  interruptOnAbort(child, folder, signal);
  try {
    const [code] = (await once(child, "close")) as [number | null];
    // after an interrupt, Terraform may report success for the part that it has done
    return { code: signal.aborted ? 1 : (code ?? 1), output, errors };
  } catch (error) {
    throw new Error(
      `${program} could not be started (${(error as Error).message}); install it, and put it on PATH`,
      { cause: error },
    );
  }
}

/**
 * Parses the JSON object that Terraform has printed. A wrapper or a version manager may print lines around it.
 *
 * @throws Error if there is none; it quotes nothing, because plans and states contain sensitive values
 */
export function jsonIn<T>(output: readonly string[]): T {
  const start = output.findIndex((line) => line.startsWith("{"));
  const end = output[start] === "{" ? output.indexOf("}", start) : start;
  try {
    return JSON.parse(output.slice(start, end + 1).join("\n")) as T;
  } catch {
    throw new Error(
      `${terraformToStart()} must print JSON, got other text; if it is a wrapper, set TERRAFORM_BINARY_NAME to Terraform itself`,
    );
  }
}

/** Whether a plan has failed because it reads a state or an output of another stack. */
export function lacksRemoteState(error: unknown): boolean {
  return error instanceof TerraformFailure && /remote[_ ]state/.test(error.message);
}
