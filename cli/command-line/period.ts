import type { Command } from "commander";
import { readTimeOfDay } from "../../client/terminal/past-time";

/**
 * Checks a command's `--since` against its `--until`. A time of day alone is the last such moment, but at 14:07 the end of
 * `--since 14:00 --until 14:10` is today.
 */
export function checkPeriod(command: Command): void {
  let typed = "";
  command.on("option:until", (text: string) => (typed = text));
  command.hook("preAction", () => {
    const { since = 0, until = Infinity } = command.opts<{ since?: number; until?: number }>();
    if (since <= until) return;
    const today = readTimeOfDay(typed);
    if (today === undefined || since > today) throw new Error("--since must be before --until");
    command.setOptionValue("until", today);
  });
}
