/** Runs the unchanged programs of every release with today's packages. */
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { readJson } from "../../tools/new-project/json-file";
import type { Block, Template } from "../../tools/stacks/template";
import { command } from "./command";
import { checkOutRelease, RELEASES } from "./extract-commit";
import { checkTypes, REPOSITORY } from "./project";
import { PROJECT_SOURCES, writeReleasedProjects } from "./released-projects";

/** One process runs all programs, because Python needs half a minute to load the AWS provider. */
const RUN_PYTHON = `
import os, runpy, sys
for folder in sys.argv[1:]:
    runpy.run_path(f"{folder}/main.py", run_name="__main__")
    os.rename("cdktf.out", f"{folder}/cdktf.out")
`;

/** Types of resources whose replacement would lose a machine, an address or data. */
const LASTING = ["aws_instance", "aws_ebs_volume", "aws_eip", "aws_lb", "aws_subnet", "aws_vpc"];

interface ReleasedProject {
  readonly name: string;
  readonly folder: string;
  /** Folder with the library of its release. */
  readonly checkout: string;
}

/** Each program in TypeScript must pass the type check, and declare the machines and tasks that it did with its own release. */
export function tryReleased(project: string): void {
  withReleased(project, "main.ts", (released) => {
    const problems = released.flatMap(({ name, folder, checkout }) => {
      linkRelease(checkout, folder);
      const before = synthesized(folder);
      // Node now finds the installed package, in a folder above.
      rmSync(join(folder, "node_modules"), { recursive: true });
      const after = [...synthesized(folder), ...backupsWithReleasedMemory(folder)];
      const lost = before.filter((one) => !after.includes(one));
      process.stdout.write(`${name}: keeps ${before.length - lost.length} of ${before.length} resources\n`);
      return lost.map((one) => `${name}: ${one}`);
    });
    const texts = released.map(
      ({ name, folder }) => [name, readFileSync(join(folder, "main.ts"), "utf8")] as const,
    );
    checkTypes(project, Object.fromEntries(texts));
    if (problems.length > 0) throw new Error(`these resources are gone or changed:\n${problems.join("\n")}`);
  });
}

/** Each program in Python must synthesize with the wheel in the project's `.venv`. */
export function tryReleasedPython(project: string): void {
  withReleased(project, "main.py", (released) => {
    command(
      project,
      join(project, ".venv/bin/python"),
      "-c",
      RUN_PYTHON,
      ...released.map(({ folder }) => folder),
    );
    for (const { name, folder } of released)
      process.stdout.write(`${name}: declares ${lastingResources(folder).length} resources\n`);
  });
}

function withReleased(
  project: string,
  program: "main.ts" | "main.py",
  trial: (all: ReleasedProject[]) => void,
): void {
  const root = join(project, "released");
  const released = RELEASES.flatMap((release) => {
    const checkout = join(root, release, "checkout");
    mkdirSync(checkout, { recursive: true });
    checkOutRelease(checkout, release, PROJECT_SOURCES);
    const folders = writeReleasedProjects(checkout, join(root, release), program);
    return folders.map((folder) => ({ name: `${release}-${basename(folder)}`, folder, checkout }));
  });
  trial(released);
  rmSync(root, { recursive: true });
}

/** Gives a project the library of a release, and the same copy of cdktf that this library loads. */
function linkRelease(checkout: string, project: string): void {
  const modules = join(project, "node_modules");
  mkdirSync(join(modules, "cdktf-mesos"), { recursive: true });
  symlinkSync(join(checkout, "lib"), join(modules, "cdktf-mesos/lib"));
  writeFileSync(join(modules, "cdktf-mesos/index.js"), 'module.exports = require("./lib");\n');
  for (const name of ["@cdktf", "cdktf", "constructs"])
    symlinkSync(join(REPOSITORY, "node_modules", name), join(modules, name));
}

/**
 * The definition of a template's backup, with the memory that releases up to 0.4.0 reserved by default. Nothing else in it may change.
 * It is a scheduled job, so its smaller reservation restarts nothing.
 */
function backupsWithReleasedMemory(project: string): string[] {
  const file = join(project, "main.ts");
  const program = readFileSync(file, "utf8");
  const changed = program.replace('new VolumeBackup(stack, "Backup", {', "$& memoryMiB: 512,");
  if (changed === program) return [];
  writeFileSync(file, changed);
  const resources = synthesized(project);
  writeFileSync(file, program);
  return resources.filter((one) => one.includes(" null_resource.Backup_Version_"));
}

/** Runs the command in a project's own cdktf.json. */
function synthesized(project: string): string[] {
  const { app } = readJson<{ app: string }>(join(project, "cdktf.json"));
  rmSync(join(project, "cdktf.out"), { recursive: true, force: true });
  command(project, "sh", "-c", app.replace(/^npx tsx/, "node --require tsx/cjs"));
  return lastingResources(project);
}

/** The addresses of resources that an upgrade must keep, and of tasks with their definitions. */
function lastingResources(project: string): string[] {
  const stacks = join(project, "cdktf.out/stacks");
  const found = readdirSync(stacks).flatMap((stack) => {
    const { resource = {} } = readJson<Template>(join(stacks, stack, "cdk.tf.json"));
    const tasks = Object.entries(resource.null_resource ?? {}).flatMap(([id, { triggers }]) => {
      const definition = (triggers as Block | undefined)?.definition;
      return definition === undefined ? [] : [`null_resource.${id} ${JSON.stringify(definition)}`];
    });
    const others = LASTING.flatMap((type) => Object.keys(resource[type] ?? {}).map((id) => `${type}.${id}`));
    return [...tasks, ...others].map((one) => `${stack}: ${one}`);
  });
  if (found.length === 0) throw new Error(`${project} must declare machines or tasks, got none`);
  return found;
}
