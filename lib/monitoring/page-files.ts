import { readdirSync } from "node:fs";
import { join } from "node:path";
import { DefaultsVersion } from "../mesos/workloads/task-properties/defaults-version";
import { shippedText } from "./shipped-text";

/**
 * The files of the page by their paths, sorted. Its scripts query Prometheus, which serves them.
 *
 * Any change of them restarts Prometheus. So a cluster gets neither `names.mjs` nor the lines marked `from V6` before that version.
 */
export function pageFiles(version = DefaultsVersion.V1): Record<string, string> {
  const isOlder = version < DefaultsVersion.V6;
  const names = readdirSync(join(__dirname, "page")).filter(
    (name) => /^\w+\.(?:html|css|mjs)$/.test(name) && !(isOlder && name === "names.mjs"),
  );
  const textOf = (name: string) =>
    shippedText(`page/${name}`).replace(/(.*) \/\/ from V6\n/g, isOlder ? "" : "$1\n");
  return Object.fromEntries(names.sort().map((name) => [`page/${name}`, textOf(name)]));
}
