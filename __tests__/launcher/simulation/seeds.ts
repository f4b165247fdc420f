/** Plays seeds in threads, where they are several times faster than in Jest's sandbox, and where a changed launcher harms no other test. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { build, type Plugin } from "esbuild";
import type { Result } from "./play";

/** A fault that is put into the launcher on purpose. */
export interface Mutation {
  /** Below `launcher`. */
  readonly file: string;
  /** It must occur exactly once. */
  readonly from: string;
  readonly to: string;
}

export interface Options {
  readonly mutation?: Mutation;
  readonly threads?: number;
  /** Whether seeds without a violation return their traces too. */
  readonly keepsTraces?: boolean;
  /** No further seed begins after a result for which this is true. */
  readonly until?: (result: Result) => boolean;
  /** Called after each seed, with all results so far. */
  readonly progress?: (results: readonly Result[]) => void;
}

export const seedsFrom = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => first + index);

export async function playSeeds(seeds: readonly number[], options: Options = {}): Promise<Result[]> {
  const { mutation, threads = 1, keepsTraces = false, until, progress } = options;
  const code = await bundle(mutation);
  const left = [...seeds].reverse();
  const results: Result[] = [];
  const work = async (): Promise<void> => {
    const worker = new Worker(code, {
      eval: true,
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: 96 },
    });
    for (let seed = left.pop(); seed !== undefined; seed = left.pop()) {
      worker.postMessage({ seed, keepsTraces });
      const [result] = (await once(worker, "message")) as [Result];
      results.push(result);
      progress?.(results);
      if (until?.(result)) left.length = 0;
    }
    await worker.terminate();
  };
  await Promise.all(Array.from({ length: threads }, work));
  return results.sort((a, b) => a.seed - b.seed);
}

/** The end of the trace of a failed seed, and how to see all of it. */
export function report({ seed, violation, trace }: Result, lines = 60): string {
  return [
    ...trace.slice(-lines),
    `seed ${seed}: ${violation}`,
    `replay it with: SEED=${seed} npm run seeds`,
  ].join("\n");
}

async function bundle(mutation: Mutation | undefined): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [join(__dirname, "worker.ts")],
    bundle: true,
    write: false,
    platform: "node",
    logLevel: "silent",
    plugins: mutation === undefined ? [] : [mutating(mutation)],
  });
  return outputFiles?.[0]?.text ?? "";
}

function mutating({ file, from, to }: Mutation): Plugin {
  const path = join(__dirname, "../../../machines", file);
  const parts = readFileSync(path, "utf8").split(from);
  if (parts.length !== 2) throw new Error(`machines/${file} must contain this once, to be mutated: ${from}`);
  const filter = new RegExp(`/machines/${file}$`);
  return {
    name: "mutation",
    setup: (bundler) => bundler.onLoad({ filter }, () => ({ contents: parts.join(to), loader: "ts" })),
  };
}
