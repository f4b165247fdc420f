/** The deliberate differences from Docker Compose. The manual, the command `compose` and the comparison with Docker all use this table. */

/** A behaviour of Docker Compose that we do not match. Its texts are Markdown without links, because terminals show them too. */
export interface Difference {
  /** Our behaviour. */
  readonly here: string;
  readonly reason: string;
  /** Advice for a user who needs Docker's behaviour. */
  readonly instead: string;
}

/** The differences by their ids. `difference-signs.ts` finds the services that each one affects. */
export const DIFFERENCES = {
  "no-new-privileges": {
    here: "A program cannot gain rights, so `sudo` and a user's `crontab` fail, and `setcap` grants nothing.",
    reason: "An intruder must not become root.",
    instead: "Start as root, and change the user with `gosu` or in `/etc/cron.d`.",
  },
  "no-raw-packets": {
    here: "Tasks cannot send raw packets or create devices, so the `ping` of many images fails.",
    reason: "They could bypass the rules between tasks, or read the disks.",
    instead: "Test a port with `nc -z` or `wget`.",
  },
  "closed-ports": {
    here: "`ports` open only to `portCidrs` and over IPv4. Those of databases, debuggers and localhost stay closed, and so do those that a route serves.",
    reason: "A server is on the internet.",
    instead: "Use the command `connect`, or the property `publishedPorts`.",
  },
  "router-is-peer": {
    here: "Behind a route, requests come from the router's private address.",
    reason: "The router ends HTTPS and chooses a replica.",
    instead: "Read `X-Forwarded-For`, or use `portCidrs` without a route.",
  },
  "translated-addresses": {
    here: "A service's name resolves to other addresses than those from which it connects.",
    reason: "They stay the same after an update, which nginx needs.",
    instead: "Look up `tasks.NAME`, or set `deploy.endpoint_mode: dnsrr`.",
  },
  "overlapping-updates": {
    here: "A service with a route and without data starts its new version before the old one stops.",
    reason: "An update then loses no request.",
    instead: "Set `deploy.update_config.order: stop-first`.",
  },
  "swarm-keys": {
    here: "In `deploy`, `labels`, `update_config.order` and reserved `cpus` take effect, as in Swarm.",
    reason: "They are meant for a cluster.",
    instead: "Remove them.",
  },
  "init-process": {
    here: "Process 1 is an init that forwards signals, as with `init: true`.",
    reason: "It reaps zombies.",
    instead: "Set `init: false`.",
  },
  "mesos-additions": {
    here: "A container also has Mesos' variables, such as `MESOS_SANDBOX`, and always `NET_BIND_SERVICE`.",
    reason: "Mesos sets them, and low ports need no right under Docker either.",
    instead: "Ignore them.",
  },
  "fresh-container": {
    here: "Each restart loses the files that a service wrote outside its volumes.",
    reason: "Mesos creates a new container for each start.",
    instead: "Mount a volume there.",
  },
  "always-restarts": {
    here: "A service without `restart` restarts after a failure if it has ports or a check, or has run for a minute.",
    reason: "A server must not stay down.",
    instead: 'Write `restart: "no"` or `on-failure:N`.',
  },
  "stays-completed": {
    here: "A service that has completed runs again only if a deploy changes it.",
    reason: "A deploy without changes does nothing.",
    instead: "Use the command `restart`, or `run` for a job.",
  },
  "waits-for-health": {
    here: "A deploy waits for health, like `up --wait`, and checks run at least every 10 seconds.",
    reason: "An update that stays unhealthy is rolled back.",
    instead: "Raise the property `startTimeoutSec`, or disable the check.",
  },
  "image-healthcheck": {
    here: "An image's `HEALTHCHECK` only decides whether an update has succeeded, unless another service waits for it.",
    reason: "Many such checks never pass with another command or port.",
    instead: "Write `healthcheck.test`.",
  },
  "copied-mounts": {
    here: "An edit of a mounted file arrives with the next deploy, not at once or at `restart`.",
    reason: "Your files are not on the server.",
    instead: "Run `deploy`.",
  },
  "memory-limit": {
    here: "Every service has a memory limit, beyond which all its processes are killed.",
    reason: "One service must not take down its machine.",
    instead: "Set `mem_limit`.",
  },
  "pinned-tags": {
    here: "A tag keeps its image, even with `pull_policy: always`.",
    reason: "Replicas, restarts and rollbacks must run the same image.",
    instead: "Run `deploy --pull`.",
  },
  "resets-always-work": {
    here: "`!reset` and `!override` always work on a key: also if an earlier file has it in a list, within `!override`, and with `null`.",
    reason: "Compose ignores them there, and so keeps a variable such as `DEBUG` in production.",
    instead: "Remove the tag.",
  },
  "last-entry-wins": {
    here: "Of several entries for one variable, label, mount or secret, the last always wins.",
    reason: "With three or more, Compose 5.5 can take the last for a duplicate, and drop it.",
    instead: "Remove the entry that is not meant.",
  },
  "missing-values": {
    here: "A key may be empty, a ulimit may lack `hard`, and a later file may complete a ulimit or a dependency.",
    reason: "Compose refuses such a file, although its meaning is clear.",
    instead: "Write the value, or remove the key.",
  },
  "command-defaults": {
    here: "`run` and `start` ignore `depends_on`, `logs` prints 10 lines, and `kill` needs a name.",
    reason: "Scripts rely on it, and `run` must not undo a `stop`.",
    instead: "Use `run --deps`, `logs --tail all` and `kill --all`.",
  },
} as const satisfies Record<string, Difference>;

/** The name of a row in the table. */
export type DifferenceId = keyof typeof DIFFERENCES;
