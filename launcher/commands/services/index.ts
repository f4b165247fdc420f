import type { Command } from "../command";

export const SERVICE_COMMANDS: Readonly<Record<string, Command>> = {};
