/** Exit code and output of a command. */
export interface LabCommandResult {
  /** Exit code; undefined if a signal or the end of the machine ended it. */
  readonly code: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** The environment of commands on machines. */
export const COMMAND_ENV = {
  PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  LANG: "C.UTF-8",
  HOME: "/root",
} as const;

/** The way into a machine from power-on to power-off, without its network. */
export interface MachineAccess {
  /** A number that is different after each boot; undefined while the machine is off. */
  boot(): number | undefined;
  /** Runs a command as root. */
  run(argv: readonly string[]): Promise<LabCommandResult>;
  /** The text of a file; undefined if it does not exist, or the machine has just shut down. */
  read(name: string): Promise<string | undefined>;
  /** Begins an orderly shutdown. */
  shutDown(): Promise<void>;
}
