import type { Command } from "../command";

export const ROUTE_COMMANDS: Readonly<Record<string, Command>> = {};
