import type { Construct } from "constructs";
import { knownZone } from "../../workloads/jobs/schedule-checks";
import { invalid } from "../../private/value-checks";

const OFF = "off";

const TIME = "(?:[01]\\d|2[0-3]):[0-5]\\d";
const HOURS = new RegExp(`^(${TIME})-(${TIME}|24:00)(?: (\\S+))?$`);

/** The file on the first master, which `machines/launcher/reboots/first-master.ts` describes. */
const PLAN = "/etc/cdktf-mesos/reboots";

/** The hours of a cluster on AWS that names none. */
export const CLOUD_REBOOT_HOURS = "02:00-05:00";

/**
 * Checks `rebootHours`.
 *
 * @returns the hours; undefined if machines do not reboot by themselves
 * @throws ValidationError when they cannot work
 */
export function planRebootHours(scope: Construct, hours: string = OFF): string | undefined {
  if (hours === OFF) return undefined;
  const refuse = (rule: string, fix: string) => invalid(scope, "rebootHours", rule, hours, fix);
  const [, from, to, zone] = HOURS.exec(hours) ?? [];
  if (from === undefined || from === to) {
    throw refuse(
      'be two different times of day, or "off"',
      'write "02:00-05:00", or "22:00-04:00 Europe/Berlin"',
    );
  }
  const known = zone === undefined ? undefined : knownZone(zone);
  if (known === zone) return hours;
  throw refuse(
    "end with a known time zone",
    known === undefined ? 'give a name like "Europe/Berlin", or "UTC"' : `write "${known}"`,
  );
}

/**
 * Command that sets on the first master when machines may reboot.
 *
 * @param hours checked hours, which have no character that a shell or Terraform interprets
 * @param counts the numbers of agents and masters, as `cluster-status` takes them
 */
export function rebootPlanCommand(hours: string | undefined, counts: string): string {
  return hours === undefined
    ? `sudo rm -f ${PLAN}`
    : `echo '${counts} ${hours}' | sudo tee ${PLAN} >/dev/null`;
}
