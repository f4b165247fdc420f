import type { Construct } from "constructs";
import type { CheckQuestion, CheckSpec } from "../../contracts/task-spec";
import { validateKind } from "../../private/property-kinds";
import { checkedProps } from "../../private/checked-props";
import { validateTexts } from "./text-checks";
import { invalid, validateKnownList, validateWholeNumber } from "../../private/value-checks";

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
    return new HealthCheck({ kind: "http", port, path }, options);
  }

  /**
   * A connection that must be accepted.
   *
   * @param port the task's port
   */
  public static tcp(port: number, options: HealthCheckOptions = {}): HealthCheck {
    return new HealthCheck({ kind: "tcp", port }, options);
  }

  /**
   * A command that must exit with 0. It uses the CPUs and memory of the task.
   *
   * It runs like `exec`. On a cluster with `plainMesos`, it runs as root in `/`, without the variables of the image.
   *
   * @param shellCommand command line for the image's `/bin/sh`
   */
  public static command(shellCommand: string, options: HealthCheckOptions = {}): HealthCheck {
    return new HealthCheck({ kind: "shell", command: shellCommand }, options);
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
    return new HealthCheck({ kind: "exec", words }, options);
  }

  /**
   * The command of the image's `HEALTHCHECK`, which runs like `exec`. If the image has none, the task does not start.
   *
   * The timing comes from the options and their defaults, not from the image: Mesos needs it before an agent has pulled the image.
   */
  public static fromImage(options: HealthCheckOptions = {}): HealthCheck {
    return new HealthCheck({ kind: "image" }, options);
  }

  /**
   * A TCP check that the user did not write. It only decides where requests go.
   *
   * @internal
   */
  public static _implied(port: number): HealthCheck {
    return new HealthCheck({ kind: "tcp", port }, { restartWhenUnhealthy: false }, { isImplied: true });
  }

  private constructor(
    private readonly question: CheckQuestion,
    private readonly options: HealthCheckOptions,
    private readonly traits: Pick<CheckSpec, "unhealthyAfter" | "isImplied"> = {},
  ) {}

  /**
   * The check with its defaults.
   *
   * @internal
   */
  public _spec(): CheckSpec {
    const given = (name: keyof typeof OPTIONS) => this.options[name] ?? OPTIONS[name].default;
    return {
      ...this.question,
      intervalSec: given("intervalSec"),
      timeoutSec: given("timeoutSec"),
      graceSec: given("graceSec"),
      consecutiveFailures:
        this.options.restartWhenUnhealthy === false ? undefined : given("consecutiveFailures"),
      ...this.traits,
    };
  }

  /**
   * Where the agent finds the command; undefined if Mesos makes the check by itself.
   *
   * @internal
   */
  public _source(isPlainMesos = false): "image" | "definition" | undefined {
    const { kind } = this.question;
    if (kind === "image") return "image";
    return kind === "exec" || (kind === "shell" && !isPlainMesos) ? "definition" : undefined;
  }

  /**
   * Whether it requests this path at this port.
   *
   * @internal
   */
  public _requests(port: number, path: string): boolean {
    const { question } = this;
    return question.kind === "http" && question.port === port && question.path === path;
  }

  /**
   * Its port, if it is a TCP check.
   *
   * @internal
   */
  public _tcpPort(): number | undefined {
    return this.question.kind === "tcp" ? this.question.port : undefined;
  }

  /**
   * The check for a task that is unhealthy only after `consecutiveFailures`. It stays the same if Mesos counts them to restart it.
   *
   * @internal
   */
  public _withRetries(): HealthCheck {
    const { graceSec = 0, intervalSec = 0, consecutiveFailures: retries = 1 } = this.options;
    if (this.options.restartWhenUnhealthy !== false || retries === 1) return this;
    // Until the first success, only the grace period can hide a failure.
    const longer = Math.max(graceSec, Math.min(graceSec + retries * intervalSec, 86400));
    return new HealthCheck(this.question, { ...this.options, graceSec: longer }, { unhealthyAfter: retries });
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
    checkedProps(scope, "HealthCheckOptions", this.options, "healthCheck.");
    for (const [property, { least }] of Object.entries(OPTIONS)) {
      const value = this.options[property as keyof typeof OPTIONS];
      if (value !== undefined) validateWholeNumber(scope, `healthCheck.${property}`, value, [least, 86400]);
    }
  }
}

function validateQuestion(scope: Construct, question: CheckQuestion): void {
  if (question.kind === "exec") validateWords(scope, question.words);
  if (question.kind === "shell" && !/^[^\0\p{Surrogate}]+$/u.test(question.command))
    throw invalid(scope, "healthCheck.command", "be a command without NUL characters", question.command);
  if ("port" in question) validateWholeNumber(scope, "healthCheck.port", question.port, [1, 65535]);
  // The path becomes part of the URL that Mesos passes to curl.
  const rule = "begin with a slash and hold only printable ASCII";
  if (question.kind === "http" && !/^\/[!-~]*$/.test(question.path))
    throw invalid(scope, "healthCheck.path", rule, question.path);
}

function validateWords(scope: Construct, words: readonly string[]): void {
  const property = "healthCheck.words";
  validateKind(scope, property, words, { kind: "texts", isRequired: true });
  validateKnownList(scope, property, words);
  validateTexts(scope, property, words);
  if (words[0]) return;
  const fix = "for the image's check, use HealthCheck.fromImage";
  throw invalid(scope, property, "begin with a program", words, fix);
}
