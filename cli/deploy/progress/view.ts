import type { Listener, Row } from "./tracker";

/** A way to show progress. */
export interface View extends Listener {
  /** Called a few times a second. */
  tick(rows: readonly Row[]): void;
  end(rows: readonly Row[]): void;
}
