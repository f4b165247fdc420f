import {
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { command } from "./command";
import { commandsBelow, programs, synthesizes } from "./documented";
import { REPOSITORY } from "../repository";

/** Without these, npm asks a server about each package, and checks what only its own users need to know. */
const QUICK = ["npm_config_prefer_offline=true", "npm_config_audit=false", "npm_config_fund=false"];

/**
 * Calls a trial with an empty folder that lies beside the clone, as the manual assumes, and deletes the folder.
 *
 * @throws Error of the trial
 */
export function inEmptyProject(trial: (project: string) => void): void {
  using parent = mkdtempDisposableSync(join(tmpdir(), "cdktf-mesos-package-"));
  symlinkSync(REPOSITORY, join(parent.path, "cdktf-mesos"));
  const project = join(parent.path, "payments");
  mkdirSync(project);
  trial(project);
}

/** Installs the package from `dist/` with the manual's command. */
export function installPackages(project: string): void {
  runCommands(project, commandsBelow("Packages from a clone", readPage("docs/install.md")));
}

/** Runs commands of the manual with bash. */
export function runCommands(project: string, commands: string): void {
  command(project, "env", ...QUICK, "bash", "-euc", commands);
}

/** A page of this repository. */
export function readPage(path: string): string {
  return readFileSync(join(REPOSITORY, path), "utf8");
}

/** The README's program: a cluster with one task. */
export function readmeProgram(): string {
  const program = programs(readPage("README.md")).find(synthesizes);
  if (program === undefined) throw new Error("README.md holds no ```ts program that calls synth()");
  return program;
}

/**
 * Checks the types of programs with TypeScript's strictest settings, all at once: reading the types of the AWS provider takes longest.
 *
 * @param written the programs, by names for files
 * @throws Error with TypeScript's messages
 */
export function checkTypes(project: string, written: Readonly<Record<string, string>>): void {
  const folder = join(project, "types");
  mkdirSync(folder);
  const files = Object.entries(written).map(([name, program]) => {
    const file = join(folder, `${name}.ts`);
    writeFileSync(file, program);
    return file;
  });
  const strict = ["--strict", "--target", "ES2025", "--module", "nodenext", "--types", "node", "--noEmit"];
  command(project, "npx", "--no-install", "tsc", ...strict, ...files);
  rmSync(folder, { recursive: true });
}

/**
 * Saves a program as a project's `main.ts`, and synthesizes it with the installed tools.
 *
 * @param name of the program, for messages
 * @returns its stacks
 * @throws Error when the command fails, or the program creates no stack
 */
export function synthesize(project: string, program: string, name: string): string[] {
  writeFileSync(join(project, "main.ts"), program);
  rmSync(join(project, "cdktf.out"), { recursive: true, force: true });
  command(project, "npx", "--no-install", "cdktf-mesos", "synth");
  const stacks = readdirSync(join(project, "cdktf.out/stacks"));
  if (stacks.length === 0) throw new Error(`${name} synthesized no stack`);
  process.stdout.write(`${name}: ${stacks.join(", ")}\n`);
  return stacks;
}
