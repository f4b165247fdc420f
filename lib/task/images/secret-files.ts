/** Keeps Terraform's files out of images, because they may hold secrets. */
import * as fs from "node:fs";
import { join } from "node:path";
import type { ContextEntry } from "./build-context";
import { DockerIgnore } from "../../contracts/docker-ignore";

/** States and saved plans, with their backups and JSON forms, and the folders that hold copies of them. */
const STATES = ["**/.terraform", "**/*.tfstate*", "**/*.tfplan*", "**/tfplan.json", ".rehearsal", ".lab"];

/** Files of variables, likewise, and the generated secrets of clusters. */
const VARIABLES = ["**/*.tfvars*", "!**/*.tfvars*.example", "!**/*.tfvars*.sample", "**/.cluster-secrets"];

/** A saved plan is a ZIP archive whose first entry is `tfplan`. The name of an entry begins at byte 30. */
const PLAN_START = /^PK.{28}tfplan/s;

/**
 * Rules that leave these files out. Only a line with `!` that names them itself takes them in, not one for a folder above them.
 *
 * @param lines of the `.dockerignore`
 */
export function secretRules(lines: readonly string[]): DockerIgnore[] {
  return [STATES, VARIABLES].map((patterns) => {
    const secret = new DockerIgnore(patterns);
    const naming = exceptionsIn(lines).filter((path) => secret.ignores(path));
    return new DockerIgnore([...patterns, ...naming.map((path) => `!${path}`)]);
  });
}

/** Leaves out the saved plans with names like `plan` or `prod.out`, which other files have too, unless a line with `!` names them. */
export function withoutPlans(
  folder: string,
  entries: readonly ContextEntry[],
  lines: readonly string[],
): ContextEntry[] {
  const named = exceptionsIn(lines);
  const mayBePlan = ({ path, kind }: ContextEntry): boolean =>
    (kind === "file" || kind === "program") && /(?:plan[^/]*|\.out)$/i.test(path) && !named.includes(path);
  return entries.filter(
    (entry) =>
      !(
        mayBePlan(entry) &&
        PLAN_START.test(fs.readFileSync(join(folder, entry.path)).toString("latin1", 0, 36))
      ),
  );
}

/** The paths that lines with `!` take in. */
export function exceptionsIn(lines: readonly string[]): string[] {
  return lines.filter((line) => /^\s*!/.test(line)).map((line) => line.trim().replace(/^!\s*(?:\.?\/)*/, ""));
}
