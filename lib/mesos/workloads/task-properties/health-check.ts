import { ENDLESS_FAILURES } from "../../../contracts/lifecycle-format";
import type { Construct } from "constructs";
import { ValidationError } from "../../../errors";
import { validateKnownList } from "../../../private/known-at-synth";
import { validateKind } from "../../../private/property-kinds";
import { validateWholeNumber } from "../../../private/whole-number";
import { refuseUnknownProperties } from "../../../private/unknown-properties";
import { validateTexts } from "./text-checks";

/** Timing of a health check, and the number of failures that make a task unhealthy. */
export interface HealthCheckOptions {
  /**
   * Time between two checks, in seconds, at least 1.
   *
   * @default 5
   */
  readonly intervalSec?: number;
  /**
   * Time limit for one check, in seconds, at least 1.
   *
   * @default 5
   */
  readonly timeoutSec?: number;
  /**
   * Grace period after the start of the task, in seconds. Failures count only after it, or after the first success.
   *
   * @default 60
   */
  readonly graceSec?: number;
  /**
   * Number of failures in a row after which the task is killed and restarted. It has no effect without `restartWhenUnhealthy`.
   *
   * @default 3
   */
  readonly consecutiveFailures?: number;
  /**
   * Whether a task that keeps failing is killed and restarted.
   *
   * If not, it keeps running, as under Docker Compose. A deploy still waits until the check succeeds, `status` shows a failure, and routes
   * prefer healthy replicas.
   *
   * @default true
   */
  readonly restartWhenUnhealthy?: boolean;
}

/** The kind of check and its parameters, as Mesos names them. It does not know the last two. */
type Question =
  | {
      readonly type: "HTTP";
      readonly http: { readonly scheme: "http"; readonly port: number; readonly path: string };
    }
  | { readonly type: "TCP"; readonly tcp: { readonly port: number } }
  | { readonly type: "COMMAND"; readonly command: { readonly shell: true; readonly value: string } }
  | { readonly type: "EXEC"; readonly words: readonly string[] }
  | { readonly type: "IMAGE" };

/** The command on an agent that runs the words after it in a task's container; without any, the image's check. */
const CHECK_TASK = ["/run/cdktf-mesos-programs/mesos-containerizer", "check-task"] as const;

/** Default and least value of each option. */
const OPTIONS = {
  intervalSec: { default: 5, least: 1 },
  timeoutSec: { default: 5, least: 1 },
  graceSec: { default: 60, least: 0 },
  consecutiveFailures: { default: 3, least: 1 },
} satisfies Record<Exclude<keyof HealthCheckOptions, "restartWhenUnhealthy">, object>;

/**
 * A check that shows Mesos whether a task is healthy.
 *
 * The task's agent runs it on the task's own loopback address, so the task must listen there too.
 *
 * Checks begin 2 seconds after the start. A deploy waits until the check has passed for 2 seconds, or without a check until the task has
 * run for 5.
 *
 * @see https://mesos.apache.org/documentation/latest/health-checks/
 */
export class HealthCheck {
  /**
   * A GET request that must be answered with a status from 200 to 399.
   *
   * @param port the task's port
   * @param path the path to request; begins with a slash
   */
  public static http(port: number, path: string, options: HealthCheckOptions = {}): HealthCheck {
    return new HealthCheck({ type: "HTTP", http: { scheme: "http", port, path } }, options);
  }

  /**
   * A connection that must be accepted.
   *
   * @param port the task's port
   */
  public static tcp(port: number, options: HealthCheckOptions = {}): HealthCheck {
    return new HealthCheck({ type: "TCP", tcp: { port } }, options);
  }

  /**
   * A command that must exit with 0. It uses the CPUs and memory of the task.
   *
   * It runs like `exec`. On a cluster with `plainMesos`, it runs as root in `/`, without the variables of the image.
   *
   * @param shellCommand command line for the image's `/bin/sh`
   */
  public static command(shellCommand: string, options: HealthCheckOptions = {}): HealthCheck {
    return new HealthCheck({ type: "COMMAND", command: { shell: true, value: shellCommand } }, options);
  }

  /**
   * A program of the image that must exit with 0. It needs no shell.
   *
   * It runs with the task's user, working directory, variables and secrets, and uses its CPUs and memory. If it fails, the end of its
   * output is added to the task's standard error.
   *
   * @param words the program and its arguments
   */
  public static exec(words: string[], options: HealthCheckOptions = {}): HealthCheck {
    return new HealthCheck({ type: "EXEC", words }, options);
  }

  /**
   * The command of the image's `HEALTHCHECK`, which runs like `exec`. If the image has none, the task does not start.
   *
   * The timing comes from the options and their defaults, not from the image: Mesos needs it before an agent has pulled the image.
   */
  public static fromImage(options: HealthCheckOptions = {}): HealthCheck {
    return new HealthCheck({ type: "IMAGE" }, options);
  }

  private constructor(
    private readonly question: Question,
    private readonly options: HealthCheckOptions,
  ) {}

  /**
   * The check as Mesos' message `HealthCheck`.
   *
   * @internal
   */
  public _info(isPlainMesos = false): object {
    const given = (name: keyof typeof OPTIONS) => this.options[name] ?? OPTIONS[name].default;
    const words = wordsOf(this.question, isPlainMesos);
    const command = words && { shell: false, value: CHECK_TASK[0], arguments: [...CHECK_TASK, ...words] };
    return {
      ...(command ? { type: "COMMAND", command } : this.question),
      delay_seconds: 0,
      interval_seconds: given("intervalSec"),
      timeout_seconds: given("timeoutSec"),
      grace_period_seconds: given("graceSec"),
      consecutive_failures:
        this.options.restartWhenUnhealthy === false ? ENDLESS_FAILURES : given("consecutiveFailures"),
    };
  }

  /**
   * Where the agent finds the command; undefined if Mesos makes the check by itself.
   *
   * @internal
   */
  public _source(isPlainMesos = false): "image" | "definition" | undefined {
    if (this.question.type === "IMAGE") return "image";
    return wordsOf(this.question, isPlainMesos) && "definition";
  }

  /**
   * Whether it requests this path at this port.
   *
   * @internal
   */
  public _asks(port: number, path: string): boolean {
    const { question } = this;
    return question.type === "HTTP" && question.http.port === port && question.http.path === path;
  }

  /**
   * Its port, if it is a TCP check.
   *
   * @internal
   */
  public _tcpPort(): number | undefined {
    return this.question.type === "TCP" ? this.question.tcp.port : undefined;
  }

  /**
   * The check for a task that is unhealthy only after `consecutiveFailures`, and that number. Undefined if Mesos counts them to restart it.
   *
   * @internal
   */
  public _withRetries(): { check: HealthCheck; retries: number } | undefined {
    const { graceSec = 0, intervalSec = 0, consecutiveFailures: retries = 1 } = this.options;
    if (this.options.restartWhenUnhealthy !== false || retries === 1) return undefined;
    // Until the first success, only the grace period can hide a failure.
    const longer = Math.max(graceSec, Math.min(graceSec + retries * intervalSec, 86400));
    return { check: new HealthCheck(this.question, { ...this.options, graceSec: longer }), retries };
  }

  /**
   * Validates the check.
   *
   * @param scope the task, which errors name
   * @throws ValidationError naming the property, the value and the rule
   *
   * @internal
   */
  public _validate(scope: Construct): void {
    validateQuestion(scope, this.question);
    refuseUnknownProperties(scope, "HealthCheckOptions", this.options, "healthCheck.");
    for (const [property, { least }] of Object.entries(OPTIONS)) {
      const value = this.options[property as keyof typeof OPTIONS];
      if (value !== undefined) validateWholeNumber(scope, `healthCheck.${property}`, value, [least, 86400]);
    }
  }
}

/** The words for `CHECK_TASK`; undefined if Mesos makes the check by itself. */
function wordsOf(question: Question, isPlainMesos: boolean): readonly string[] | undefined {
  if (question.type === "IMAGE") return [];
  if (question.type === "EXEC") return question.words;
  return question.type === "COMMAND" && !isPlainMesos ? ["/bin/sh", "-c", question.command.value] : undefined;
}

function validateQuestion(scope: Construct, question: Question): void {
  if (question.type === "IMAGE") return;
  if (question.type === "EXEC") return validateWords(scope, question.words);
  if (question.type === "COMMAND") return validateCommand(scope, question.command.value);
  const { port } = question.type === "HTTP" ? question.http : question.tcp;
  validateWholeNumber(scope, "healthCheck.port", port, [1, 65535]);
  if (question.type === "HTTP") validatePath(scope, question.http.path);
}

/** The path becomes part of the URL that Mesos passes to curl. */
function validatePath(scope: Construct, path: string): void {
  if (/^\/[!-~]*$/.test(path)) return;
  throw new ValidationError(
    scope,
    `'healthCheck.path' must begin with a slash and hold only printable ASCII, got ${JSON.stringify(path)}`,
  );
}

function validateWords(scope: Construct, words: readonly string[]): void {
  const property = "healthCheck.words";
  validateKind(scope, property, words, { kind: "texts", isRequired: true });
  validateKnownList(scope, property, words);
  validateTexts(scope, property, words);
  if (words[0]) return;
  throw new ValidationError(
    scope,
    `'${property}' must begin with a program, got ${JSON.stringify(words)}; for the image's check, use HealthCheck.fromImage`,
  );
}

function validateCommand(scope: Construct, command: string): void {
  if (command !== "" && !/[\0\p{Surrogate}]/u.test(command)) return;
  throw new ValidationError(
    scope,
    `'healthCheck.command' must be a command without NUL characters, got ${JSON.stringify(command)}`,
  );
}
