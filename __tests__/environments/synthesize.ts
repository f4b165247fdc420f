/** Runs the programs of the `Synth`s on its standard input, all in one process, and prints their `Outcome`s as JSON. */
import "../../lib/app/preload";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { metadataOf, type Template } from "../../client/stacks/template";
import { ENVIRONMENT_VARIABLE } from "../../lib/contracts/environment-format";
import { sha256 } from "../../lib/contracts/hash";

export interface Synth {
  readonly file: string;
  readonly environment: string;
}

export interface Outcome {
  readonly error?: string;
  /** The spec of each service and job. */
  readonly specs?: Readonly<Record<string, string>>;
  /** Of all resources. */
  readonly hash?: string;
  readonly warnings?: readonly string[];
}

interface Manifest {
  readonly stacks: Record<string, { synthesizedStackPath: string; annotations: { message: string }[] }>;
}

function run({ file, environment }: Synth): Outcome {
  const [load, output] = [createRequire(file), join(dirname(file), "cdktf.out")];
  const read = <Content>(path = "") => JSON.parse(readFileSync(join(output, path), "utf8")) as Content;
  process.chdir(dirname(file));
  Object.assign(process.env, { CDKTF_OUTDIR: output, [ENVIRONMENT_VARIABLE]: environment });
  try {
    Reflect.deleteProperty(load.cache, file);
    load(file);
  } catch (error) {
    return { error: (error as Error).message };
  }
  const [stack] = Object.values(read<Manifest>("manifest.json").stacks);
  const template = read<Template>(stack?.synthesizedStackPath);
  const installed = [...metadataOf(template).values()].flatMap(({ installs }) => installs ?? []);
  return {
    specs: Object.fromEntries(installed.map(({ name, spec }) => [name, spec ?? ""])),
    hash: sha256(JSON.stringify(template.resource)),
    warnings: stack?.annotations.map(({ message }) => message),
  };
}

process.stdout.write(JSON.stringify((JSON.parse(readFileSync(0, "utf8")) as Synth[]).map(run)));
