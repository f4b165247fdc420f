import { UnitName } from "./unit-name";

/** The lists of commands that a service may have, in the order in which they run. */
export type CommandList =
  "ExecStartPre" | "ExecStart" | "ExecStartPost" | "ExecReload" | "ExecStop" | "ExecStopPost";

/** One command line. */
export interface ExecCommand {
  /** Program and arguments, in which variables are not replaced yet. */
  readonly words: readonly string[];
  /** Whether its failure is ignored. */
  readonly mayFail: boolean;
}

/** Condition on which a service that has ended is restarted. */
export type RestartPolicy = "no" | "always" | "on-success" | "on-failure" | "on-abnormal" | "on-abort";

/** A file with environment variables. */
export interface EnvironmentFile {
  /** Path in the machine. */
  readonly path: string;
  /** Whether it may be missing. */
  readonly optional: boolean;
}

/** The combined settings from all files of a service. */
export interface ServiceDefinition {
  readonly name: UnitName;
  description: string;
  type: "simple" | "exec" | "oneshot";
  commands: Record<CommandList, ExecCommand[]>;
  environment: Record<string, string>;
  environmentFiles: EnvironmentFile[];
  workingDirectory: string;
  /** Folders in `/run` that are made for it. */
  runtimeDirectories?: string[];
  restart: RestartPolicy;
  /** Seconds. */
  restartSec: number;
  /** Seconds; 0 = no limit. */
  startLimitIntervalSec: number;
  startLimitBurst: number;
  /** Seconds; undefined = the default of the type. */
  timeoutStartSec?: number;
  /** Seconds. */
  timeoutStopSec: number;
  remainAfterExit: boolean;
  /** Processes that get the signal to stop: all, or only the main one. After its end the others are killed, or else left alone. */
  killMode: "control-group" | "mixed" | "process";
  killSignal: NodeJS.Signals;
  /** Exit codes that count as success besides 0. */
  successExitStatus: number[];
  /** Exit codes after which it is not restarted. */
  restartPreventExitStatus: number[];
  /** Units started before or with it, whose failure does not matter. */
  wants: string[];
  /** Units started with it, without which it does not start. */
  requires: string[];
  /** Targets whose `.wants` folder gets a link when it is enabled. */
  wantedBy: string[];
}

/**
 * A service with only systemd's defaults.
 *
 * @see https://www.freedesktop.org/software/systemd/man/latest/systemd.service.html
 */
export function emptyDefinition(name: UnitName): ServiceDefinition {
  return {
    name,
    description: name.full,
    type: "simple",
    commands: {
      ExecStartPre: [],
      ExecStart: [],
      ExecStartPost: [],
      ExecReload: [],
      ExecStop: [],
      ExecStopPost: [],
    },
    environment: {},
    environmentFiles: [],
    workingDirectory: "/",
    restart: "no",
    restartSec: 0.1,
    startLimitIntervalSec: 10,
    startLimitBurst: 5,
    timeoutStopSec: 90,
    remainAfterExit: false,
    killMode: "control-group",
    killSignal: "SIGTERM",
    successExitStatus: [],
    restartPreventExitStatus: [],
    wants: [],
    requires: [],
    wantedBy: [],
  };
}

/** Seconds that a start may take. Without a setting it is unlimited for a oneshot, and 90 for the other types. */
export function startTimeout(definition: ServiceDefinition): number {
  return definition.timeoutStartSec ?? (definition.type === "oneshot" ? Infinity : 90);
}
