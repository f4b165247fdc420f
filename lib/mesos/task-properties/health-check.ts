import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateWholeNumber } from "../../private/whole-number";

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
   * Number of failures in a row after which the task is killed and restarted.
   *
   * @default 3
   */
  readonly consecutiveFailures?: number;
}

/** The kind of check and its parameters, as Mesos names them. */
type Question =
  | {
      readonly type: "HTTP";
      readonly http: { readonly scheme: "http"; readonly port: number; readonly path: string };
    }
  | { readonly type: "TCP"; readonly tcp: { readonly port: number } }
  | { readonly type: "COMMAND"; readonly command: { readonly shell: true; readonly value: string } };

/** Default and least value of each option. */
const OPTIONS = {
  intervalSec: { default: 5, least: 1 },
  timeoutSec: { default: 5, least: 1 },
  graceSec: { default: 60, least: 0 },
  consecutiveFailures: { default: 3, least: 1 },
} satisfies Record<keyof HealthCheckOptions, object>;

/**
 * A check that shows Mesos whether a task is healthy.
 *
 * The task's agent runs it on the task's own loopback address, so the task must listen there too.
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
   * @param shellCommand command line for the image's `/bin/sh`
   */
  public static command(shellCommand: string, options: HealthCheckOptions = {}): HealthCheck {
    return new HealthCheck({ type: "COMMAND", command: { shell: true, value: shellCommand } }, options);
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
  public _info(): object {
    const given = (name: keyof HealthCheckOptions) => this.options[name] ?? OPTIONS[name].default;
    return {
      ...this.question,
      delay_seconds: 0,
      interval_seconds: given("intervalSec"),
      timeout_seconds: given("timeoutSec"),
      grace_period_seconds: given("graceSec"),
      consecutive_failures: given("consecutiveFailures"),
    };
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
   * Validates the check.
   *
   * @param scope the task, which errors name
   * @throws ValidationError naming the property, the value and the rule
   *
   * @internal
   */
  public _validate(scope: Construct): void {
    validateQuestion(scope, this.question);
    for (const [property, { least }] of Object.entries(OPTIONS)) {
      const value = this.options[property as keyof HealthCheckOptions];
      if (value !== undefined) validateWholeNumber(scope, `healthCheck.${property}`, value, [least, 86400]);
    }
  }
}

function validateQuestion(scope: Construct, question: Question): void {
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

function validateCommand(scope: Construct, command: string): void {
  if (command !== "" && !/[\0\p{Surrogate}]/u.test(command)) return;
  throw new ValidationError(
    scope,
    `'healthCheck.command' must be a command without NUL characters, got ${JSON.stringify(command)}`,
  );
}
