import { exec, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../lib/contracts/existence";
import { appCommand, readCdktfJson } from "./cdktf-json";
import { lockFolder, useFolder } from "./folder-lock";
import { followMovedStates, recordStacks, setOtherStacksAside } from "./known-stacks";
import { manifestFile, readManifest } from "./manifest";
import { outputFolder } from "./stack-files";

/** Absolute paths of the projects whose synth this process has run, or was told to skip. */
export const settledProjects = new Set<string>();

/**
 * Runs the program of a project as `cdktf synth` does.
 *
 * @returns what the program has printed, and its notes and warnings
 * @throws Error with the program's output, if it fails or reports errors; also if another command is using the stacks
 */
export function synthesize(project: string, environment = process.env): string[] {
  using synth = prepareSynth(project, environment);
  const { status, stdout, stderr } = spawnSync(synth.app, { ...synth.options, shell: true });
  return synth.finish(status === 0, `${stdout}${stderr}`);
}

/**
 * The same, while this process goes on. The program has been started when this returns. No other command can synthesize until this
 * process exits.
 */
export async function synthesizeInBackground(project: string): Promise<string[]> {
  using synth = prepareSynth(project, process.env);
  const ended = Promise.withResolvers<[hasSucceeded: boolean, output: string]>();
  exec(synth.app, synth.options, (error, out, err) => ended.resolve([!error, `${out}${err}`])).stdin?.end();
  const notes = synth.finish(...(await ended.promise));
  useFolder(outputFolder(project));
  return notes;
}

/** Locks the output folder until the result is disposed of. Returns how to run the program, and the function that takes its result. */
function prepareSynth(project: string, environment: NodeJS.ProcessEnv) {
  const app = appCommand(project);
  if (!app)
    throw new Error(
      `cdktf.json must have "app", the command that runs your program; for example "npx tsx main.ts"`,
    );
  const written = () => fs.statSync(manifestFile(project), { throwIfNoEntry: false })?.mtimeMs;
  fs.mkdirSync(outputFolder(project), { recursive: true });
  const env = environmentOfApp(project, environment);
  const unlock = lockFolder(outputFolder(project), "synth");
  settledProjects.add(path.resolve(project));
  const before = written();
  recordStacks(project);
  const finish = (hasSucceeded: boolean, output: string): string[] => {
    const printed = output.trim();
    if (!hasSucceeded)
      throw new Error(
        `the synth has failed:\n${withoutTraces(printed, environment) || `${app} printed nothing`}`,
      );
    if (written() === before) throw new Error(`the program has synthesized nothing; end it with app.synth()`);
    return [...(printed ? [printed] : []), ...acceptStacks(project)];
  };
  const options = { cwd: project, env, maxBuffer: 2 ** 28, encoding: "utf8" as const };
  return { app, options, finish, [Symbol.dispose]: unlock };
}

/**
 * Keeps only the stacks that the program has just written.
 *
 * @returns their notes and warnings
 * @throws Error if they have errors
 */
function acceptStacks(project: string): string[] {
  const stacks = readManifest(project);
  const names = stacks.map(({ name }) => name);
  followMovedStates(project, names);
  setOtherStacksAside(project, names);
  const notes = stacks.flatMap(({ annotations }) => annotations);
  const lineOf = ({ level, constructPath, message }: (typeof notes)[number]): string =>
    `${level.replace(/.*\//, "").toUpperCase()} [${constructPath}]: ${message}`;
  const errors = notes.filter(({ level }) => level === "@cdktf/error").map(lineOf);
  if (errors.length > 0) throw new Error(`the synth has failed:\n${errors.join("\n")}`);
  return notes.map(lineOf);
}

/** A pattern for the paths of libraries. Ours is outside `node_modules` if a project links to it. */
const LIBRARIES = `/node_modules/|${RegExp.escape(path.join(__dirname, "../../lib/"))}`;

/** Node's account of where a library has thrown an error, its stack frames outside the program, and cdktf's advice to skip validations. */
const TRACES = [
  new RegExp(String.raw`^\S*(?:${LIBRARIES}).*:\d+\n.*\n *\^+\n+`, "gm"),
  new RegExp(String.raw`^ +at .*(?:${LIBRARIES}|\(?node:|\(<anonymous>\)).*\n`, "gm"),
  /^If you wish to ignore these validations.*\n/gm,
  /\n*^Node\.js v[\d.]+$/gm,
];

/** Shortens a program's output to its error, and the lines of the program that have led to it. */
function withoutTraces(printed: string, { CDKTF_LOG_LEVEL: level }: NodeJS.ProcessEnv): string {
  return level === "debug"
    ? printed
    : TRACES.reduce((text, trace) => text.replace(trace, ""), printed).replace(/\n\s*\n/g, "\n");
}

/** The environment that cdktf gives a program. Both must synthesize the same, so this hides Terraform's variables too. */
export function environmentOfApp(project: string, environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { context, output = "cdktf.out", terraformModules = [] } = readCdktfJson(project);
  const own = Object.entries(environment).filter(([name]) => !name.startsWith("TF_VAR_"));
  const isRelative = (module: (typeof terraformModules)[number]) =>
    /^\.\.?\//.test(typeof module === "string" ? module : module.source);
  const file = path.resolve(project, "cdktf.json");
  return {
    ...Object.fromEntries(own),
    NODE_OPTIONS: environment.NODE_OPTIONS || "--max-old-space-size=4096",
    CDKTF_OUTDIR: output,
    CDKTF_CONTINUE_SYNTH_ON_ERROR_ANNOTATIONS: "true",
    CDKTF_CONTEXT_JSON: JSON.stringify({
      // relative paths of assets begin there
      ...(!exists(file) && { cdktfJsonPath: file }),
      ...(context ?? (JSON.parse(environment.CDKTF_CONTEXT_JSON || "{}") as object)),
      cdktfRelativeModules: terraformModules.filter(isRelative),
    }),
    SYNTH_HCL_OUTPUT: "false",
    // Unlike cdktf, we leave NODE_ENV alone, so Compose files may read it.
    SYNTH_BY_CDKTF_MESOS: "true",
  };
}
