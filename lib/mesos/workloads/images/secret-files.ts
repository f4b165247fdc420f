/** Keeps Terraform's files and `.env` out of images, because they may hold secrets. */
import * as fs from "node:fs";
import { join } from "node:path";
import { hasPassword, isPassword } from "../../../private/passwords";
import { decodeText } from "../../../private/text-file";
import type { ContextEntry } from "./build-context";
import { DockerIgnore } from "./docker-ignore";
import { instructionsOf, listedWords } from "./dockerfile-syntax";

/** States and saved plans, with their backups and JSON forms, and the folders that hold copies of them. */
const STATES = ["**/.terraform", "**/*.tfstate*", "**/*.tfplan*", "**/tfplan.json", ".rehearsal", ".lab"];

/** Files of variables, likewise, and the generated secrets of clusters. */
const VARIABLES = ["**/*.tfvars*", "!**/*.tfvars*.example", "!**/*.tfvars*.sample", "**/.cluster-secrets"];

/** A saved plan is a ZIP archive whose first entry is `tfplan`. The name of an entry begins at byte 30. */
const PLAN_START = /^PK.{28}tfplan/s;

/** Sources of `COPY` such as `.` and `*`. */
const WHOLE_FOLDER = /^\.?\/?[.*]?$/;

/** A line of `.env` whose value is not empty. */
const ASSIGNMENT = /^[ \t]*(?:export )?([\w.-]+)[ \t]*=[ \t]*["']?([^\s"'#][^\r\n"']*)/gm;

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

/**
 * Whether a build copies a `.env` with passwords only because it copies everything. It cannot be left out in silence, because some
 * programs read it.
 */
export function copiesSecrets(
  folder: string,
  entries: readonly ContextEntry[],
  lines: readonly string[],
  dockerfile: string,
): boolean {
  const isGiven = entries.some(
    ({ path, kind }) => path === ".env" && (kind === "file" || kind === "program"),
  );
  if (!isGiven || exceptionsIn(lines).includes(".env")) return false;
  const sources = instructionsOf(dockerfile)
    .filter(({ keyword, flags }) => (keyword === "COPY" || keyword === "ADD") && !flags.has("from"))
    .flatMap((one) => listedWords(one).slice(0, -1));
  const variables = decodeText(fs.readFileSync(join(folder, ".env"))).matchAll(ASSIGNMENT);
  return (
    sources.some((source) => WHOLE_FOLDER.test(source)) &&
    [...variables].some(([, name = "", value = ""]) => isPassword(name, value) || hasPassword(value))
  );
}

function exceptionsIn(lines: readonly string[]): string[] {
  return lines.filter((line) => /^\s*!/.test(line)).map((line) => line.trim().replace(/^!\s*(?:\.?\/)*/, ""));
}
