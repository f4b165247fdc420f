/** Reads the settings of an image as Docker does. */
import { objectOf } from "../../../lib/contracts/attempt";
import { type ImageSettings, volumePaths } from "../../../lib/contracts/image-settings";

export interface Image {
  readonly digest?: string;
  /** `USER` or `USER:GROUP`. */
  readonly user: string;
  /** Undefined for an image that our agent has not pulled. */
  readonly entrypointWords?: number;
  readonly stopSignal?: string;
  readonly check?: {
    readonly words: readonly string[];
    readonly intervalSec: number;
    readonly timeoutSec: number;
  };
  readonly volumes: readonly string[];
}

/** @param json the value of `IMAGE_VARIABLE` */
export function imageOf(json: string | undefined): Image {
  if (json === undefined) return { user: "0", volumes: [] };
  const { User, Entrypoint, StopSignal, Healthcheck, Shell, Volumes, digest } = JSON.parse(
    json,
  ) as ImageSettings;
  const { Test, Interval, Timeout } = objectOf(Healthcheck);
  const [kind, ...test] = textsOf(Test) ?? [];
  const shell = kind === "CMD-SHELL" ? (textsOf(Shell) ?? ["/bin/sh", "-c"]) : [];
  const words = kind === "CMD" || kind === "CMD-SHELL" ? [...shell, ...test] : [];
  const entrypoint = textsOf(Entrypoint) ?? [];
  return {
    digest,
    user: textOf(User) ?? "0",
    entrypointWords: entrypoint.join(" ") === "" ? 0 : entrypoint.length,
    stopSignal: textOf(StopSignal),
    check:
      words.length === 0
        ? undefined
        : { words, intervalSec: seconds(Interval), timeoutSec: seconds(Timeout) },
    volumes: volumePaths(Object.keys(objectOf(Volumes))),
  };
}

/** From nanoseconds, with Docker's default. */
function seconds(value: unknown): number {
  return typeof value === "number" && value > 0 ? Math.min(Math.ceil(value / 1e9), 86400) : 30;
}

function textOf(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}

function textsOf(value: unknown): string[] | undefined {
  return Array.isArray(value) ? value.map(String) : undefined;
}

/** The settings of a task do not fit its image or its agent. A deploy fails at once with this message. */
export class ConfigurationError extends Error {}
