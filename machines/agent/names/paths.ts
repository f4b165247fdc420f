/** The files of the agent's own name servers: `hosts`, `services` and `servers` for dnsmasq, and `fixed` for `start/system/names.ts`. */
export const NAMES_FOLDER = "/run/cdktf-mesos-names";

/**
 * The files of tasks in applications. `weave-aliases` creates the folder `containers/ID/application`, writes `APPLICATION ADDRESS ALIAS…`
 * to `tasks/ID`, and waits for `hosts` in that folder.
 */
export const ALIASES_FOLDER = "/run/cdktf-mesos-aliases";
