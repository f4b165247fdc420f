import { isFields, isList } from "../value";
import type { Fields, Value } from "../value";
import { texts } from "./checks";

/** Values of each `filter` block of a data source, by the filter's name. */
export function filters(config: Fields): Record<string, string[]> {
  const blocks: readonly Value[] = isList(config.filter) ? config.filter : [];
  return Object.fromEntries(
    blocks.filter(isFields).map((filter) => [String(filter.name), texts(filter.values)]),
  );
}
