import type { Command } from "../command";

export const IMAGE_COMMANDS: Readonly<Record<string, Command>> = {};
