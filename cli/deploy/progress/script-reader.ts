import type { StepEvent } from "../../../lib/contracts/step-events";

/** Marks that our shell scripts on machines put before a report of success. Terraform's `remote-exec` runs those, so they are no steps. */
const ROUTINE =
  /^(?:ok {2,}\S|(?:install-launcher|set-up-router): install(?:ed in|ing the package) |volumes: restarting the Mesos agent )/;

/** Our scripts reload systemd when that is needed. Newer versions of systemctl also print this after each `enable --no-reload`. */
const RELOAD_ADVICE = /^Warning: The unit file, .* changed on disk\./;

/** The event for a line that is none. One that is not known is a message, so that no warning is lost. */
export function scriptEvent(text: string): StepEvent {
  return ROUTINE.test(text) || RELOAD_ADVICE.test(text) ? {} : { text };
}
