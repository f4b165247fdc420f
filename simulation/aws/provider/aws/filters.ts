import { blocksIn, type Fields } from "../value";
import { texts } from "./checks";

/** Values of each `filter` block of a data source, by the filter's name. */
export function filters(config: Fields): Record<string, string[]> {
  return Object.fromEntries(
    blocksIn(config.filter).map((filter) => [String(filter.name), texts(filter.values)]),
  );
}
