/** The hours in which reboots may begin. */

const HOUR_SEC = 3600;
const DAY_SEC = 24 * HOUR_SEC;

/** Time zones, each with the beginnings of the names of its regions on AWS. The first match counts. */
const REGIONS: Readonly<Record<string, readonly string[]>> = {
  "America/New_York": ["us-east-", "us-gov-east-", "ca-central-"],
  "America/Los_Angeles": ["us-west-", "us-gov-west-"],
  "America/Edmonton": ["ca-west-"],
  "America/Mexico_City": ["mx-central-"],
  "America/Sao_Paulo": ["sa-east-"],
  "Europe/London": ["eu-west-1", "eu-west-2"],
  "Europe/Berlin": ["eu-", "eusc-"],
  "Africa/Johannesburg": ["af-south-"],
  "Asia/Jerusalem": ["il-central-"],
  "Asia/Riyadh": ["me-south-"],
  "Asia/Dubai": ["me-central-"],
  "Asia/Kolkata": ["ap-south-"],
  "Asia/Tokyo": ["ap-northeast-"],
  "Australia/Sydney": ["ap-southeast-2", "ap-southeast-4"],
  "Pacific/Auckland": ["ap-southeast-6"],
  "Asia/Bangkok": ["ap-southeast-3", "ap-southeast-7"],
  "Asia/Singapore": ["ap-", "cn-"],
};

/** The time zone of a place on AWS, whose machines all have UTC. Undefined for other machines, which have their own. */
export function zoneOfRegion(availabilityZone: string): string | undefined {
  return Object.entries(REGIONS).find(([, names]) =>
    names.some((one) => availabilityZone.startsWith(one)),
  )?.[0];
}

/**
 * For how many seconds reboots certainly may not begin; 0 within the hours. It looks no further than the next full hour, at which clocks
 * may be changed.
 *
 * @param hours such as `22:00-04:00`
 * @param time of day, such as `21:59:30`
 */
export function closedFor(hours: string, time: string): number {
  const [from = 0, to = 0] = hours.split("-").map(secondOfDay);
  const now = secondOfDay(time);
  if (from < to ? from <= now && now < to : from <= now || now < to) return 0;
  return Math.min((from - now + DAY_SEC) % DAY_SEC, HOUR_SEC - (now % HOUR_SEC));
}

function secondOfDay(time: string): number {
  const [hour = 0, minute = 0, second = 0] = time.split(":").map(Number);
  return hour * HOUR_SEC + minute * 60 + second;
}
