import type { ProviderName } from "./bindings";
import type { Problem } from "./problem";
import type { Change, DataSource, Rules, Settings } from "./rules";
import type { Block } from "./schema";
import type { Fields } from "./value";

/** The parts in which one provider differs from another. */
export interface ProviderDefinition {
  /** Its name, which is also the prefix of its types. */
  readonly name: ProviderName;
  /** Rules of a type, beyond its schema. */
  rules(type: string): Rules;
  /** Rules for the arguments of a data source. */
  dataRules(type: string): Rules;
  /** Function that finds the values of a data source; undefined for one without rules. */
  dataSource(type: string): DataSource | undefined;
  /** The settings in its configuration, or the configuration's problems. */
  configure(config: Fields): Settings | readonly Problem[];
  /** Plans the attributes that all its types have. */
  completePlan(block: Block, change: Change, settings: Settings): void;
}
