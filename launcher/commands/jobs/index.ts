import type { Command } from "../command";

export const JOB_COMMANDS: Readonly<Record<string, Command>> = {};
