import type { Command } from "../command";

export const REPORT_COMMANDS: Readonly<Record<string, Command>> = {};
