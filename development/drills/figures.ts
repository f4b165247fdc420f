import { availableParallelism, loadavg, totalmem } from "node:os";
import type { Outcome } from "../../__tests__/drills/harness/drill";
import type { Request } from "../../__tests__/drills/harness/session";

/** Drills whose figures the manual has, because its promises rest on them, by their parts. */
export const RECORDED_DRILLS: Readonly<Record<string, readonly string[]>> = {
  recovery: ["leader-killed", "leader-loses-power", "leader-cut-off", "all-lose-power"],
  changes: ["all-renewed"],
  volumes: ["disks-machine-lost"],
  routes: ["route-update", "route-bad-update", "route-crash", "route-drain", "route-reboot", "route-leader"],
  jobs: ["job-series"],
};

type Setup = Pick<Request, "masters" | "agents" | "system" | "programs">;

/**
 * Replaces rows in the manual's table of figures, for each part in which nothing has failed. The first row of a part describes the
 * run, and the others begin with an empty cell.
 *
 * @throws Error if the page has no rows for such a part
 */
export function withFigures(page: string, outcomes: readonly Outcome[], setup: Setup): string {
  return Object.entries(RECORDED_DRILLS).reduce((text, [part, recorded]) => {
    const own = outcomes.filter(({ cluster }) => cluster === part);
    const run = `\`${[part, ...flags(setup)].join(" ")}\`, ${machine()} `;
    const rows = own
      .filter(({ name }) => recorded.includes(name))
      .map(
        ({ title, seconds }, index) => `| ${index === 0 ? run : ""}| ${title} | ${seconds.toFixed(0)} |\n`,
      );
    if (rows.length === 0 || own.some(({ failure }) => failure !== undefined)) return text;
    const old = new RegExp(`^\\| \`${part}\\b[^\`]*\`, .*\\n(?:\\| \\| .*\\n)*`, "m");
    if (!old.test(text)) throw new Error(`the table of figures must have a row for '${part}'; add one`);
    return text.replace(old, () => rows.join(""));
  }, page);
}

function flags({ masters, agents, system, programs }: Setup): string[] {
  const given = Object.entries({ masters, agents, system }).filter(([, value]) => value !== undefined);
  return [
    ...given.map(([name, value]) => `--${name} ${value}`),
    ...(programs === undefined ? [] : ["--programs"]),
  ];
}

function machine(): string {
  return `${availableParallelism()} cores, ${Math.round(totalmem() / 2 ** 30)} GiB, load ${loadavg()[1]?.toFixed(0)}`;
}
