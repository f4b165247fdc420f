import type { Command } from "../command";

export const AGENT_COMMANDS: Readonly<Record<string, Command>> = {};
