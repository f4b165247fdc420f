import { deepStrictEqual, throws } from "node:assert";
import { cpSync, globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { command } from "./command";
import { commandsBelow } from "./documented";
import { readmeProgram, readPage, runCommands, synthesize } from "./project";
import { rehearse } from "./rehearse";
import { QUIET } from "./simulated-cloud";
import { EXAMPLES } from "./try-examples";
import { ANSWERS, TEST } from "./try-template";

/** A program with the imports of CDK Terrain. */
const forTerrain = (program: string): string => program.replace(/(?<=from "@?)cdktf(?=["/])/g, "cdktn");

/**
 * Tries the library in a project from `cdktn init`, and then moves a project from cdktf to cdktn.
 *
 * @param project has the library and cdktf
 */
export function tryCdktn(project: string): void {
  const page = readPage("docs/install.md");
  const native = join(project, "../terrain");
  mkdirSync(native);
  const run = (commands: string): void => runCommands(native, `export ${QUIET.join(" ")}\n${commands}`);
  // `init` takes our variable for an unknown option.
  run(
    `env -u CDKTF_MESOS_IMAGE_LOOKUP npx --yes cdktn-cli@0.24.0 init --template=typescript --local ${ANSWERS}`,
  );
  run(commandsBelow("CDK Terrain", page).replace(/git\+\S+/, "../cdktf-mesos/dist/cdktf-mesos-[0-9]*.tgz"));
  compareExamples(project, native);

  writeFileSync(join(native, "main.ts"), readmeProgram());
  throws(() => run("npx --no-install cdktn synth"), /another copy of cdktf or CDK Terrain/);
  writeFileSync(join(native, "main.ts"), forTerrain(readmeProgram()));
  writeFileSync(join(native, "__tests__/main-test.ts"), forTerrain(TEST));
  run("npm test");
  rehearse(native, ["payments"]);

  const stacks = synthesize(project, readmeProgram(), "before the move to cdktn");
  runCommands(project, commandsBelow("Move to CDK Terrain", page));
  rehearse(project, stacks);
}

/**
 * Synthesizes each example in a project for cdktf and in one for CDK Terrain, and checks its types there.
 *
 * @throws AssertionError if any of their files differ
 */
function compareExamples(project: string, native: string): void {
  for (const example of globSync("*/main.ts", { cwd: EXAMPLES }).map(dirname)) {
    const expected = synthesized(example, project, (program) => program);
    deepStrictEqual(synthesized(example, native, forTerrain), expected);
    process.stdout.write(`examples/${example}: ${Object.keys(expected).length} equal files under cdktn\n`);
  }
  command(native, "npx", "--no-install", "tsc", "--noEmit");
  for (const folder of [project, native]) rmSync(join(folder, "examples"), { recursive: true });
}

/** The files of an example's stacks. */
function synthesized(example: string, project: string, adapt: (program: string) => string): object {
  const folder = join(project, "examples", example);
  cpSync(join(EXAMPLES, example), folder, { recursive: true, filter: (file) => !file.endsWith(".test.ts") });
  for (const file of globSync(join(folder, "*.ts"))) writeFileSync(file, adapt(readFileSync(file, "utf8")));
  command(folder, "npx", "--no-install", "cdktf-mesos", "synth");
  const stacks = join(folder, "cdktf.out/stacks");
  const names = globSync("**", { cwd: stacks }).filter((name) => statSync(join(stacks, name)).isFile());
  const contentOf = (name: string): unknown => {
    const text = readFileSync(join(stacks, name), "latin1").replaceAll(project, "");
    return name.endsWith("cdk.tf.json") ? JSON.parse(text, withoutVersions) : text;
  };
  return Object.fromEntries(names.map((name) => [name, contentOf(name)]));
}

/** The core and the bindings describe themselves in a stack, with their own versions. */
function withoutVersions(key: string, value: unknown): unknown {
  const { source, stackName } = (value ?? {}) as { source?: unknown; stackName?: unknown };
  return (key === "aws" && source) || (key === "metadata" && stackName) ? undefined : value;
}
