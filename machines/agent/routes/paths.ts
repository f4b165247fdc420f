/** The router's files on an agent, as in its `lib/router.sh`. `copies.lua`, `router-status` and `close-router` read some of them. */
export function routerPaths(root: string) {
  const run = `${root}/run/mesos-router`;
  const own = `${run}/private`;
  return {
    lua: `${root}/opt/cdktf-mesos/router/lib/copies.lua`,
    logins: `${root}/opt/cdktf-mesos/router/lib/logins.lua`,
    settings: `${root}/etc/cdktf-mesos/router/settings.json`,
    secret: `${root}/etc/cdktf-mesos/router/secret`,
    /** Outlasts a reboot. */
    lasting: `${root}/var/lib/cdktf-mesos/router`,
    run,
    replicas: `${run}/copies`,
    /** `TIME ID`: when all was last up to date, in seconds since 1970, and the id of the replicas. */
    state: `${run}/state`,
    /** Exists while HAProxy is being stopped. */
    closes: `${run}/closes`,
    /** Only root may enter it. */
    private: own,
    /** The named pipe to which HAProxy writes a line for each request; see `mesos-router.service`. */
    logPipe: `${own}/log`,
    routes: `${own}/routes`,
    /** The routes in HAProxy's configuration. */
    applied: `${own}/applied`,
    configuration: `${own}/haproxy.cfg`,
    certificateList: `${own}/certificates.list`,
    /** The ports that the kernel forwards, as JSON. It exists from the first port on. */
    ports: `${own}/ports`,
  };
}

export type RouterPaths = Readonly<ReturnType<typeof routerPaths>>;

export { ROUTER_HEALTH_PATH as HEALTH_PATH, STATE_PATH } from "../../../lib/contracts/router";

/** On the socket of the statistics; see `copies.lua`. */
export const UNANSWERED_PATH = "/unanswered";
