/** The short names by which the tasks of one application reach each other. */
export interface NameOptions {
  /**
   * Name of the application that the task belongs to. Its tasks and jobs reach each other by their `aliases`.
   *
   * @default - none
   */
  readonly application?: string;
  /**
   * Short names of the task in its `application`, like `db`. Another application can have the same ones.
   *
   * @default - none
   */
  readonly aliases?: string[];
  /**
   * What `hostname` prints in the container.
   *
   * @default - the task's name
   */
  readonly localHostName?: string;
  /**
   * More lines for the container's `/etc/hosts`: addresses by their names.
   *
   * @default - none
   */
  readonly extraHosts?: Record<string, string>;
}
