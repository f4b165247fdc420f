import { isCopy, outputOf, type Run } from "./history";
import { type Move, SHELL_VARIABLE } from "./moves";

/** Commands that only show something, or that the output offers for a lost server or a change of mind. */
const OPTIONAL =
  /^(?:logs|events|status|ps|diff|ssh|releases|images|volumes|recover)\b|--undo|--help|SERVICE/;

const AGAIN = /command again|try again/;

/** The reasons why no copy can be had for now. People then deploy without one. */
const NO_COPY = /may not get the data|there is no backup|has no default backup|all backups .* are cut off/;

/** A command that was repeated in vain, and names no other, has no more to offer. */
export const isAdvising = (run: Run): boolean =>
  NO_COPY.test(outputOf(run)) || AGAIN.test(outputOf(run)) || outputOf(run).includes("npx cdktf-mesos");

/** The time until which a failure tells people to wait. */
export function endOfWait({ lines }: Run): number {
  return Math.max(
    0,
    ...lines.map(({ at, text }) => at + Number(/expires in (\d+) s/.exec(text)?.[1] ?? -Infinity)),
  );
}

/**
 * The commands that a person runs after a failure: those that it has printed, as they are, or else the same one again.
 *
 * @param hasLostFolder whether the advice for a lost folder applies
 */
export function adviceOf(run: Run, hasLostFolder: boolean): Move[] {
  const { person, environment } = run;
  const output = outputOf(run);
  // By now, the person has noticed a wrong variable.
  const { [SHELL_VARIABLE]: ofShell, ...others } = run.variables;
  const variables = ofShell === environment ? run.variables : others;
  if (isCopy(run) && NO_COPY.test(output))
    return [{ person, environment, words: ["deploy", environment, "--auto-approve"], variables }];
  const [, named] = new RegExp(`put ${SHELL_VARIABLE}=(\\S+) before`).exec(output) ?? [];
  const printed = [
    ...(output.split(/^Next:$/m).at(-1) ?? "").matchAll(/npx cdktf-mesos (.*?)(?: again|[;,.] |\.?$)/gm),
  ]
    .map(([, line = ""]) => line)
    .filter((line) => !OPTIONAL.test(line) && (hasLostFolder || !line.includes("--force-state")));
  const advised = [...new Set(printed)].map((line): Move => {
    const words = line.split(" ");
    if (/^(?:deploy|destroy|restore)\b/.test(line) && !words.includes("--auto-approve"))
      words.push("--auto-approve");
    return {
      person,
      environment,
      words,
      variables: { ...variables, ...(named && { [SHELL_VARIABLE]: named }) },
    };
  });
  // A failed copy offers a choice. Nobody repeats one whose job has failed.
  if (output.includes("this command again, or "))
    return /the job .* has failed/.test(output) || run.number % 2
      ? advised
      : [{ person, environment, words: run.words, variables }];
  const isRepeated = advised.length === 0 || ofShell !== variables[SHELL_VARIABLE] || AGAIN.test(output);
  const isOfNoEffect = ["run", "releases"].includes(`${run.words[0]}`);
  return isRepeated && !isOfNoEffect
    ? [...advised, { person, environment, words: run.words, variables }]
    : advised;
}
