import type { StepEvent } from "../../../lib/contracts/step-events";

/** Marks that our shell scripts on machines put before a report of success. Terraform's `remote-exec` runs those, so they are no steps. */
const ROUTINE =
  /^(?:ok {2,}\S|(?:install-launcher|set-up-router): install(?:ed in|ing the package) |volumes: restarting the Mesos agent )/;

/** Our scripts reload systemd when that is needed. Newer versions of systemctl also print this after each `enable --no-reload`. */
const RELOAD_ADVICE = /^Warning: The unit file, .* changed on disk\./;

/** Lines of the local scripts that are no steps yet. `$1` is the pattern's group. */
const STEPS: readonly (readonly [RegExp, string])[] = [
  [/^waiting for \S+ at \S+(?: port \d+)?: (.*)$/, "waiting for SSH: $1"],
  [/^\S+: (uploading layer \d+, .*)$/, "$1"],
  [/^.+: (uploading, \S+ \w+ of \S+ \w+)$/, "$1"],
];
const IMAGE_ROUTINE =
  /^\S+: (?:\d+ of \d+ layers were new|a master has it, |Amazon ECR has it, |pushed to Amazon ECR)/;

/** Follows the lines of one resource that are no events. One that it does not know is a message, so that no warning is lost. */
export class ScriptReader {
  /** Set during the output of a build, which is shown only after a failure. */
  private quietUntil?: string;

  public read(text: string): StepEvent {
    if (this.quietUntil !== undefined && !text.startsWith(this.quietUntil)) return {};
    this.quietUntil = undefined;
    const step = STEPS.find(([pattern]) => pattern.test(text));
    if (step !== undefined) return { step: text.replace(...step) };
    if ([ROUTINE, RELOAD_ADVICE, IMAGE_ROUTINE].some((pattern) => pattern.test(text))) return {};
    const [, image, builder] = /^(\S+): building with (\S+)$/.exec(text) ?? [];
    if (image === undefined) return { text };
    this.quietUntil = `${image}: `;
    return { step: `building with ${builder}` };
  }
}
