/** Has a function give an empty text for a value that is unknown. */
const known = (format) => (value) => (Number.isFinite(value) ? format(value) : "");

export const MIB = 2 ** 20;

export const amount = known((value) =>
  String(Math.abs(value) < 100 ? +value.toPrecision(2) : Math.round(value)),
);

export const percent = known((part) => Math.round(100 * part) + "%");

export const cpus = known((value) => String(+value.toFixed(2)));

export const bytes = known((value) =>
  value < 1024 * MIB ? Math.round(value / MIB) + " MiB" : +(value / 1024 / MIB).toFixed(1) + " GiB",
);

export const seconds = known((value) =>
  value < 1 ? Math.round(1000 * value) + " ms" : amount(value) + " s",
);

/** A length of time in seconds, in its largest unit. */
export function lasting(value) {
  const units = [
    [172800, 86400, " days"],
    [7200, 3600, " h"],
    [60, 60, " min"],
  ];
  const [, size, name] = units.find(([least]) => value >= least) ?? [0, 1, " s"];
  return Math.max(0, Math.floor(value / size)) + name;
}

/** A time in seconds since 1970, in the reader's time zone, with its day unless that is today. */
export function clock(time) {
  const date = new Date(1000 * time);
  const isToday = date.toDateString() === new Date().toDateString();
  const day = isToday ? "" : date.toLocaleDateString("en", { month: "short", day: "numeric" }) + " ";
  return day + date.toTimeString().slice(0, 5);
}

/** Some names, or their number if there are many. */
export function some(names, plural) {
  return names.length > 3 ? names.length + " " + plural : names.join(", ");
}
