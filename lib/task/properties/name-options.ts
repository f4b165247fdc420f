/** The short names by which the tasks of one application reach each other. */
export interface NameOptions {
  /**
   * Name of the application that the task belongs to: a DNS label, like a task's name. Its tasks and jobs reach each other by their
   * `aliases`, and all other tasks by their names, as usual.
   *
   * As in Docker, the task's name server is 127.0.0.11, and it has no search domain. That server runs on the agent, outside the task's
   * memory limit. An application separates names only; `protection` keeps others out. It cannot be combined with `hostPorts`.
   *
   * @default - none
   */
  readonly application?: string;
  /**
   * Short names of the task in its `application`, like `db`, `my_db` or `xmpp.meet.jitsi`. Case does not matter. At most 32.
   *
   * An alias has the addresses of all tasks and jobs of the application that declare it: the fixed address of each one that has it, and
   * else those of its running replicas. It never finds a task or a host of that name outside the application. A change restarts this task
   * only.
   *
   * @default - none
   */
  readonly aliases?: string[];
  /**
   * The name that `hostname` prints in the container, at most 64 characters. Only the container itself resolves this name; add it to `aliases` for
   * others. It cannot be combined with `hostPorts`.
   *
   * @default - like `web-1`, but only the task's name for the first replica with `volumes`; the agent's name with `hostPorts`
   */
  readonly localHostName?: string;
  /**
   * More lines for the container's `/etc/hosts`: IPv4 or IPv6 addresses by their names, at most 100. An address may be a Terraform value.
   * Separate several addresses of one name with commas. Programs that ask DNS themselves, such as nginx with `resolver`, do not see them.
   *
   * @default - none
   */
  readonly extraHosts?: Record<string, string>;
}
