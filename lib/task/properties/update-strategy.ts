/** Order in which an update starts the new version of a task and stops the old one. */
export enum UpdateStrategy {
  /** Starts the new version first, and stops the old one once the new one is healthy. Both answer for a moment. */
  START_FIRST,
  /**
   * Stops the old version first: for tasks that must run alone, like databases, or that need something the old one holds.
   */
  STOP_FIRST,
}
