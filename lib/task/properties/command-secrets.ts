import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { join, resolve } from "node:path";
import { Annotations, Fn, TerraformStack, Token } from "cdktf";
import { Construct } from "constructs";
import { ORIGINAL_PROJECT } from "../../contracts/context-keys";
import { sha256 } from "../../contracts/hash";
import { requireOwnName } from "../../private/environments";
import { hasPlaceholder } from "../../private/placeholders";
import { validateKind } from "../../private/property-kinds";
import { childOf } from "../../private/shared-children";
import { writeAtSynth } from "../../private/synth-output";
import { isUnitTest } from "../../private/unit-test";
import { invalid, validateKnownList } from "../../private/value-checks";

/** Relative to the stack's folder. Git ignores it, as it does the secrets of Compose files. */
const FOLDER = "secrets/commands";

/** It includes the time in which a person unlocks a password manager. */
const LIMIT_SEC = 120;
/** The most that the files of a task may have. */
const MOST_MIB = 2;
const SHOWN_LINES = 5;

/**
 * The secrets that commands print. The synth saves each in a file that only its owner can read, and Terraform reads that. So they are in
 * neither the configuration, a plan nor the state.
 */
export class CommandSecrets extends Construct {
  /**
   * The Terraform values for the output of a command. A variable loses its last line break, as in a shell. A file with several lines
   * keeps it, because OpenSSH and others need that.
   *
   * @throws ValidationError unless the command is a list of texts that the synth knows
   */
  public static outputOf(
    scope: Construct,
    command: readonly string[],
  ): { inVariable: string; inFile: string } {
    validateKind(scope, "command", command, { kind: "texts", isRequired: true });
    validateKnownList(scope, "command", command);
    if (!command[0])
      throw invalid(
        scope,
        "command",
        "begin with a program",
        command[0] ?? [],
        'write it like ["pass", "NAME"]',
      );
    const wrong = command.find((word) => hasPlaceholder(word) || word.includes("\0"));
    if (wrong !== undefined)
      throw invalid(
        scope,
        "command",
        "have texts that are known at synth, without NUL",
        wrong,
        "write them in the program",
      );
    requireOwnName(scope, "command", command.join(" "), true);
    const stack = TerraformStack.of(scope);
    const { commands } = childOf(stack, "MesosCommandSecrets", (id) => new CommandSecrets(stack, id));
    const file = `${FOLDER}/${sha256(JSON.stringify(command)).slice(0, 16)}`;
    commands.set(file, [...command]);
    const text = Fn.file(file);
    return {
      inVariable: Token.asString(Fn.sensitive(Fn.replace(text, Fn.rawString(String.raw`/\r?\n$/`), ""))),
      inFile: Token.asString(Fn.sensitive(text)),
    };
  }

  /** By their files. */
  private readonly commands = new Map<string, readonly string[]>();

  private constructor(stack: TerraformStack, id: string) {
    super(stack, id);
    // eslint-disable-next-line no-restricted-properties -- a unit test must not open a password manager
    if (!isUnitTest(this, process.env)) writeAtSynth(this, (folder) => this.write(folder));
  }

  /** After a failure the stack is still written, for commands such as `status`. It lacks the file, so no plan can use an old value. */
  private write(stackFolder: string): void {
    fs.rmSync(join(stackFolder, FOLDER), { recursive: true, force: true });
    fs.mkdirSync(join(stackFolder, FOLDER, ".."), { recursive: true });
    fs.mkdirSync(join(stackFolder, FOLDER), { mode: 0o700 });
    const project = (this.node.tryGetContext(ORIGINAL_PROJECT) as string | undefined) ?? resolve();
    for (const [file, command] of this.commands) {
      try {
        fs.writeFileSync(join(stackFolder, file), secretFrom(command, project), { mode: 0o600 });
      } catch (error) {
        // The others would ask for the same password again.
        return Annotations.of(this).addError(
          `the command ${JSON.stringify(command)} must print a secret, but ${(error as Error).message}`,
        );
      }
    }
  }
}

/** @throws Error that completes "but", and never has the command's standard output */
function secretFrom([program = "", ...args]: readonly string[], cwd: string): string {
  const { error, status, signal, stdout, stderr } = spawnSync(program, args, {
    cwd,
    stdio: ["ignore", "pipe", "pipe"],
    timeout: LIMIT_SEC * 1000,
    killSignal: "SIGKILL",
    maxBuffer: MOST_MIB * 2 ** 20,
  });
  const reasons: Partial<Record<string, string>> = {
    ENOENT: "it is not installed; install it, or give its path",
    ETIMEDOUT: `it has not ended in ${LIMIT_SEC} s; unlock your password manager first`,
    ENOBUFS: `it has printed more than ${MOST_MIB} MiB`,
  };
  const { code = "" } = (error ?? {}) as NodeJS.ErrnoException;
  if (error !== undefined) throw new Error(reasons[code] ?? `it could not be started (${code})`);
  if (status !== 0) {
    const lines = stderr.toString().match(/\S.*/g)?.slice(-SHOWN_LINES) ?? [];
    const shown = lines.map((line) => `\n  ${line.replace(/\p{Cc}/gu, " ").slice(0, 300)}`);
    throw new Error(`it has ended with ${status ?? signal}${shown.join("")}`);
  }
  const text = stdout.toString();
  // Terraform would change any other text.
  if (!stdout.equals(Buffer.from(text.normalize("NFC"))))
    throw new Error(
      "its output is not UTF-8 in Unicode's composed form (NFC); encode it, for example in base64",
    );
  const secret = text.replace(/\r?\n$/, "");
  if (secret === "") throw new Error("it has printed nothing");
  return secret.includes("\n") ? text : secret;
}
