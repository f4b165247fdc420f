import { closedFor, zoneOfRegion } from "../../../machines/launcher/reboots/hours";

it.each([
  ["02:00-05:00", "02:00:00", 0],
  ["02:00-05:00", "04:59:59", 0],
  ["02:00-05:00", "01:59:59", 1],
  ["02:00-05:00", "05:00:00", 3600],
  ["02:30-05:00", "02:10:00", 1200],
  // Clocks may jump from 02:00 to 03:00.
  ["03:00-03:15", "01:55:00", 300],
  ["22:00-08:09", "22:00:00", 0],
  ["22:00-08:09", "23:00:00", 0],
  ["22:00-08:09", "08:08:59", 0],
  ["22:00-08:09", "08:09:00", 3060],
  ["00:00-24:00", "23:59:59", 0],
])("the hours %s are closed at %s for at least %i seconds", (hours, time, seconds) => {
  expect(closedFor(hours, time)).toBe(seconds);
});

it.each([
  ["America/New_York", "us-east-1a us-gov-east-1a ca-central-1a"],
  ["America/Los_Angeles", "us-west-2a us-gov-west-1a"],
  ["Europe/London", "eu-west-1b eu-west-2a"],
  ["Europe/Berlin", "eu-west-3a eu-north-1a eusc-de-east-1a"],
  ["America/Edmonton", "ca-west-1a"],
  ["America/Mexico_City", "mx-central-1a"],
  ["America/Sao_Paulo", "sa-east-1a"],
  ["Africa/Johannesburg", "af-south-1a"],
  ["Asia/Jerusalem", "il-central-1a"],
  ["Asia/Riyadh", "me-south-1a"],
  ["Asia/Dubai", "me-central-1a"],
  ["Asia/Kolkata", "ap-south-1a"],
  ["Asia/Tokyo", "ap-northeast-2a"],
  ["Pacific/Auckland", "ap-southeast-6a"],
  ["Asia/Bangkok", "ap-southeast-3a ap-southeast-7a"],
  ["Australia/Sydney", "ap-southeast-2a ap-southeast-4a"],
  ["Asia/Singapore", "ap-southeast-1a ap-east-1a cn-north-1a"],
  [undefined, "none"],
])("%s is the time zone of %s", (zone, places) => {
  expect(new Set(places.split(" ").map(zoneOfRegion))).toEqual(new Set([zone]));
});
