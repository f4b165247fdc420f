import type { Scene } from "../scene";
import { compose, SERVER, type Side } from "../sides/side";
import { statusOf, VISITORS } from "../sides/visitors";
import { events, inside, requestAt, running, WEB, whoAnswers, works } from "./probe";

const PUBLISHED = `http://${SERVER}:7100`;

/** Whether a service has first started after the first time in a file of the store. */
async function startedAfter(side: Side, service: string, file: string): Promise<boolean> {
  const [first] = await events(side, service, 0);
  return Number(first?.time) > Number(await inside("store", `head -n 1 ${file}`)(side));
}

const PROCESSES: Scene = [
  {
    what: "the containers that run",
    keys: ["/services", "/include", "scale", "deploy.replicas", "deploy.mode", "profiles"],
    look: running,
  },
  {
    what: "the image",
    keys: ["image", "platform"],
    look: inside("tuned", "uname -m; md5sum /usr/local/bin/probe"),
  },
  {
    what: "the output of a built image",
    keys: ["build", "pull_policy"],
    look: compose("logs --no-log-prefix built | sort -u"),
  },
  {
    what: "the arguments",
    keys: ["entrypoint", "command"],
    look: inside("tuned", "tr '\\0' '|' </proc/$PPID/cmdline"),
  },
  {
    what: "the variables",
    keys: ["environment", "env_file", "extends", "/name"],
    look: inside("tuned", "sort -z /proc/$PPID/environ | grep -zvE '^(MESOS|LIBPROCESS)_' | tr '\\0' '|'"),
  },
  {
    what: "a variable of Mesos",
    look: works("tuned", "printenv MESOS_SANDBOX"),
    deliberate: ["mesos-additions", "works"],
  },
  { what: "the user and the folder", keys: ["user", "working_dir"], look: inside("tuned", "id; pwd; umask") },
  {
    what: "process 1",
    keys: ["init"],
    look: (side) => Promise.all(["tuned", "store"].map((one) => works(one, "((PPID == 1))")(side))),
  },
  {
    what: "the limits of a process",
    keys: ["ulimits"],
    look: inside("tuned", "ulimit -Sn; ulimit -Hn; ulimit -Hc"),
  },
  {
    what: "the capabilities",
    keys: ["cap_add", "cap_drop"],
    look: inside("store", "grep -E '^Cap(Prm|Eff|Bnd)' /proc/$PPID/status"),
  },
  {
    what: "the ban on new privileges",
    keys: ["security_opt"],
    look: inside("tuned", "grep NoNewPrivs /proc/$PPID/status"),
  },
  {
    what: "the capabilities of a user",
    look: inside("tuned", "grep CapEff /proc/$PPID/status"),
    deliberate: ["mesos-additions", "CapEff:\t0000000000000400"],
  },
  {
    what: "the memory that the engine grants",
    keys: [
      "mem_limit",
      "mem_reservation",
      "deploy.resources.limits.memory",
      "deploy.resources.reservations.memory",
    ],
    look: async (side) =>
      [await side.sizes("tuned"), await side.sizes("web")].map((one) => [one.limitBytes, one.reservedBytes]),
  },
  {
    what: "the limits on CPUs and processes that the engine has",
    keys: [
      "cpus",
      "cpu_quota",
      "cpu_period",
      "pids_limit",
      "deploy.resources.limits.cpus",
      "deploy.resources.limits.pids",
    ],
    look: async (side) =>
      [await side.sizes("tuned"), await side.sizes("store"), await side.sizes("web")].map((one) => [
        one.limitCpus,
        one.limitProcesses,
      ]),
  },
  {
    what: "reserved CPUs",
    keys: ["deploy.resources.reservations.cpus"],
    look: async (side) => (await side.sizes("web")).reservedCpus,
    deliberate: ["swarm-keys", 0.125],
  },
  {
    what: "whether a service waits for a job",
    keys: ["depends_on"],
    look: (side) => startedAfter(side, "store", "/data/migrations"),
  },
  {
    what: "whether a service waits for health",
    keys: ["depends_on", "healthcheck"],
    look: (side) => startedAfter(side, "tuned", "/data/unlocked"),
  },
  {
    what: "the starts of a service that opens its port after 100 seconds",
    look: async (side) =>
      (await events(side, "web", 0)).filter(({ kind, version }) => kind === "start" && version === "1")
        .length,
  },
];

const FILES: Scene = [
  {
    what: "a secret and a config from files",
    keys: ["secrets", "/secrets", "/secrets.file", "configs", "/configs", "/configs.file"],
    look: inside("tuned", "cat /run/secrets/from-file /etc/from-file"),
  },
  {
    what: "secrets and configs from variables",
    keys: ["/secrets.environment", "/configs.environment", "/configs.content"],
    look: inside(
      "store",
      `set /run/secrets/token /from-variable /inline; stat -Lc '%u:%g %a' "$@" && cat "$@"`,
    ),
  },
  {
    what: "the first contents of volumes",
    keys: ["volumes", "/volumes", "/volumes.driver"],
    look: inside(
      "store",
      "find /seeded /etc/skel -printf '%p %U:%G %m\\n' && cat /seeded/file /site/index.txt",
    ),
  },
  { what: "a write to a mounted folder", look: works("store", "touch /site/new") },
  { what: "a write to a read-only file", look: works("store", "touch /health.sh") },
  {
    what: "the volumes of another service",
    keys: ["volumes_from"],
    look: inside("tuned", "cat /data/schema /site/index.txt && touch /data/new"),
  },
  { what: "a write to the image", keys: ["read_only"], look: inside("tuned", "! touch /home/app/new") },
  {
    what: "folders in memory",
    keys: ["tmpfs", "shm_size"],
    look: inside(
      "tuned",
      "df --output=fstype,size /scratch /dev/shm && stat -c '%n %u %a' /scratch /dev/shm /tmp",
    ),
  },
];

const NETWORK: Scene = [
  { what: "the host name", keys: ["hostname"], look: inside("tuned", "hostname; cat /etc/hostname") },
  { what: "the addresses of a host name", look: inside("store", "hostname -i | wc -w") },
  { what: "an added host", keys: ["extra_hosts"], look: inside("tuned", "getent hosts printer") },
  {
    what: "other names of a service",
    keys: ["container_name", "hostname"],
    look: inside(
      "plain",
      whoAnswers("tuned", "TUNED", "tuned-container", "tuned-host", "shop-web-2", "absent"),
    ),
  },
  {
    what: "links and aliases",
    keys: ["links", "networks.aliases"],
    look: inside("tuned", whoAnswers("linked", "database")),
  },
  {
    what: "a service in another network",
    keys: ["networks", "/networks"],
    look: async (side) => {
      const address = await inside("store", "hostname -i")(side);
      return (await inside("plain", whoAnswers("store", address))(side)).replace(address, "its address");
    },
  },
  {
    what: "a packet to a visitor, from an internal network and from two networks",
    keys: ["/networks.internal"],
    look: (side) =>
      Promise.all(["store", "tuned"].map((one) => works(one, `echo >/dev/udp/${VISITORS.guest}/9`)(side))),
  },
  {
    what: "the interfaces in the default bridge",
    keys: ["network_mode"],
    look: compose("exec built sh -c 'ip -o -4 address | wc -l'"),
  },
  {
    what: "the replicas behind a name",
    keys: ["deploy.endpoint_mode"],
    look: inside(
      "plain",
      `for address in $(getent hosts peers | cut -d' ' -f1); do
        busybox wget -qO- --post-data "hostname -i | grep -cx $address" http://$address:8000/sh
      done`,
    ),
  },
  {
    what: "the visitor's address at a published port",
    keys: ["ports"],
    look: (side) => requestAt(side, PUBLISHED, "peer"),
  },
  {
    what: "a published port, for a stranger",
    look: (side) => statusOf(side, PUBLISHED, "stranger"),
    deliberate: ["closed-ports", "closed"],
  },
  { what: "a port of 127.0.0.1, from outside", look: (side) => statusOf(side, `http://${SERVER}:7101`) },
  {
    what: "an exposed port, from outside",
    keys: ["expose"],
    look: (side) => statusOf(side, `http://${SERVER}:8000`),
  },
  {
    what: "a request through Traefik's labels",
    keys: ["labels", "label_file"],
    look: (side) =>
      requestAt(
        side,
        `${WEB}/a%20b?c=d`,
        "service",
        "path",
        "host",
        "x-forwarded-for",
        "x-forwarded-proto",
        "x-forwarded-host",
        "x-real-ip",
      ),
  },
  { what: "a host without a route", look: (side) => statusOf(side, "http://absent.example.com") },
  {
    what: "a route from the labels of Swarm",
    keys: ["deploy.labels"],
    look: (side) => statusOf(side, "http://swarm.example.com"),
    deliberate: ["swarm-keys", "200"],
  },
];

/** The effects of keys after the start. */
export const KEYS: Scene = [...PROCESSES, ...FILES, ...NETWORK];
