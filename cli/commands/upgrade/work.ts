import { runStep } from "../../new-project/run-step";
import type { Installation } from "./installation";
import type { Undo } from "./undo";

/** An upgrade that is under way. */
export interface Work extends Installation {
  readonly undo: Undo;
  /** Announces a step. */
  readonly step: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Runs `npm install` in the project, also for its development dependencies. */
export async function npmInstall({ home, signal }: Work, ...args: string[]): Promise<void> {
  await runStep(
    home,
    ["npm", "install", "--include=dev", "--no-audit", "--no-fund", "--loglevel=error", ...args],
    signal,
  );
}
