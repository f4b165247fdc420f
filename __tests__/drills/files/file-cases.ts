import type { NodeRole } from "../../../lib/machine/setup/machine-files";

/** A file of a node, and the check that must notice its absence. Scripts find the file's path in `FILE`. */
export interface FileCase {
  /** Path on the machine. */
  readonly file: string;
  /**
   * Script that changes the file.
   *
   * @default - the file is deleted
   */
  readonly change?: string;
  /**
   * Script that makes programs read the file again, as a reboot would.
   *
   * @default - only the check reads it
   */
  readonly read?: string;
  /** Script that must fail without the file, and succeed with it. */
  readonly check: string;
  /** Regular expression for the output of the failed check. */
  readonly words: string;
}

/** A key in a settings file that has one key per line. */
export interface KeyCase extends FileCase {
  readonly key: string;
}

/** Checks a node, as Terraform does. */
const STATUS = "node-status";

/** Repeats the steps of the boot on the existing installation, and checks the node. */
const BOOT = "boot-node && node-status";

/** Gives the node its secrets again, as Terraform does, and checks it. */
const JOIN = "cp /run/handed.env /run/join.env && join-node /run/join.env && node-status";

/** Checks the whole cluster, as Terraform does. */
const CLUSTER = "cluster-status 2 1";

/** Prints Weave's report, and its log since it was last started. */
const WEAVE_SAYS =
  'node-weave report; journalctl _SYSTEMD_INVOCATION_ID="$(systemctl show --property InvocationID --value weave)"';

/** Runs a task that must finish: see `probes.ts`. */
export const TASK = "bash /run/probe/run";

const OPT = "/opt/cdktf-mesos";
const ETC = "/etc/cdktf-mesos";
const SECRETS = `${ETC}/secrets`;
const STATE = "/var/lib/cdktf-mesos";
const SYSTEMD = "/etc/systemd/system";
const RESOLVED = "/etc/systemd/resolved.conf.d/cdktf-mesos.conf";

/** Output for a missing file: bash's error message with the file's name. */
const missing = (file: string) =>
  `${file.replace(/.*\//, "")}: (line [0-9]+: )?.*No such file|cannot open .*No such file`;

const named = (check: string, file: string): FileCase => ({ file, check, words: missing(file) });

/** A file that runs a step of the boot, or a library for one. */
const step = (file: string, name: string): FileCase => ({ file, check: BOOT, words: `^failed +${name}` });

const restart = (unit: string) => `systemctl restart ${unit}`;

/** A file that a unit needs to start. */
const unit = (file: string, name: string, words = `^waiting +${name} +(activating|failed)`): FileCase => ({
  file,
  read: restart(name),
  check: STATUS,
  words,
});

/** Starts the services of a machine, as when it is switched on. */
const start = (units: string, target = "cdktf-mesos.target") =>
  `systemctl daemon-reload; systemctl stop ${units}; systemctl start ${target}`;

/** A file that makes a unit start with the machine. The unit is stopped first, because stopping it needs the file. */
const wanted = (file: string, name: string): FileCase => ({
  file,
  change: `systemctl stop ${name}; rm "$FILE"`,
  read: start(name),
  check: STATUS,
  // for Mesos, the package's own unit then takes the place of ours
  words: `^waiting +${name} +(inactive|activating|failed)`,
});

const SCRIPTS: readonly FileCase[] = [
  ...["node", "status", "services", "role"].map((name) => named(STATUS, `${OPT}/lib/${name}.sh`)),
  ...["apt", "artifacts", "download", "programs"].map((name) =>
    step(`${OPT}/lib/${name}.sh`, "install-node"),
  ),
  step(`${OPT}/lib/place.sh`, "check-image"),
  ...["check-image", "install-node", "configure-node"].map((name) => step(`${OPT}/bin/${name}`, name)),
  { file: `${OPT}/bin/boot-node`, check: BOOT, words: "boot-node: command not found" },
  { file: `${OPT}/bin/node-status`, check: STATUS, words: "node-status: command not found" },
  { file: `${OPT}/bin/join-node`, check: JOIN, words: "join-node: command not found" },
  named(JOIN, `${OPT}/lib/tls.sh`),
  unit(`${OPT}/bin/node-weave`, "weave"),
  unit(`${OPT}/lib/ring.sh`, "weave"),
  unit(`${OPT}/lib/weave-links.sh`, "weave"),
];

const SETTINGS: readonly FileCase[] = [
  named(STATUS, `${ETC}/node.env`),
  { file: `${ETC}/facts.env`, check: STATUS, words: "NODE_ADDRESS" },
  step(`${ETC}/artifacts.json`, "install-node"),
];

const UPDATES: readonly FileCase[] = [
  {
    file: "/etc/apt/apt.conf.d/60cdktf-mesos",
    check: `apt-config dump | grep 'Automatic-Reboot "false"' || { echo may reboot for an update; exit 1; }`,
    words: "may reboot for an update",
  },
];

/** The access rules, without which the program that enforces them does not start. */
const rules = (name: string) => unit(`${ETC}/acls.json`, name);

const UNITS: readonly FileCase[] = [
  {
    file: `${SYSTEMD}/cdktf-mesos.target`,
    read: "systemctl daemon-reload",
    check: JOIN,
    words: "cdktf-mesos.target",
  },
  wanted(`${SYSTEMD}/weave.service`, "weave"),
  wanted(`${SYSTEMD}/cdktf-mesos.target.wants/weave.service`, "weave"),
];

const NOTES: readonly FileCase[] = [
  ...["weaveImages", "mesos"].map((name) => note(name)),
  ...["check-image", "install-node", "configure-node"].map((name) => ({
    file: `${STATE}/steps/${name}`,
    check: STATUS,
    words: `^waiting +${name} +not done yet`,
  })),
  { file: `${SECRETS}/joined`, check: STATUS, words: "^waiting +secrets +not handed over yet" },
  unit(`${SECRETS}/weave`, "weave"),
];

function note(name: string): FileCase {
  return {
    file: `${STATE}/artifacts/${name}`,
    check: STATUS,
    words: `^waiting +artifacts .*${name} by no way yet`,
  };
}

/** The files of an agent's service that is not needed for its health: its unit, and the link that starts it. */
const extra = (name: string, { check, words }: Pick<FileCase, "check" | "words">): FileCase[] => {
  const change = `systemctl stop ${name}; rm "$FILE"`;
  const rest = { read: start(name), check, words };
  return [
    { file: `${SYSTEMD}/${name}.service`, change, ...rest },
    { file: `${SYSTEMD}/cdktf-mesos.target.wants/${name}.service`, change, ...rest },
  ];
};

/** The mask of a service that belongs on other machines. Without it, the package's own unit could start that service here. */
const mask = (other: string): FileCase => ({
  file: `${SYSTEMD}/${other}.service`,
  read: "systemctl daemon-reload",
  check: `! systemctl start ${other} 2>/dev/null || { systemctl stop ${other}; echo ${other} starts; exit 1; }`,
  words: `${other} starts`,
});

/** The link that makes the target itself start with the machine. */
const boots = (units: string): FileCase => ({
  file: `${SYSTEMD}/multi-user.target.wants/cdktf-mesos.target`,
  read: start(`cdktf-mesos.target ${units}`, "multi-user.target"),
  check: STATUS,
  words: "^waiting +weave +inactive",
});

const COMMON = [...SCRIPTS, ...SETTINGS, ...UPDATES, ...UNITS, ...NOTES];

const MASTER: readonly FileCase[] = [
  named(STATUS, `${OPT}/lib/checks-master.sh`),
  { file: `${OPT}/lib/role-master.sh`, check: STATUS, words: "no file of a role" },
  named(STATUS, `${OPT}/lib/zookeeper.sh`),
  named(STATUS, `${OPT}/bin/check-ensemble`),
  named(CLUSTER, `${OPT}/lib/cluster.sh`),
  { file: `${OPT}/bin/cluster-status`, check: CLUSTER, words: "cluster-status: command not found" },
  step(`${OPT}/lib/zoo.cfg`, "configure-node"),
  step("/etc/sysctl.d/60-cdktf-mesos.conf", "configure-node"),
  { file: `${SECRETS}/curl`, check: CLUSTER, words: "no master leads" },
  { file: `${SECRETS}/launcher-secret`, check: TASK, words: "launcher-secret" },
  note("zooKeeper"),
  mask("mesos-agent"),
  {
    file: RESOLVED,
    read: "systemctl restart systemd-resolved",
    check: "! ss -lnu | grep ':5355 '",
    words: ":5355",
  },
  {
    file: "/var/lib/zookeeper/myid",
    // a single master needs no number, but one of three does
    check: "bash /run/probe/ensemble",
    words: "myid",
  },
  unit(`${OPT}/bin/create-zookeeper-root`, "mesos-master"),
  unit(`${OPT}/bin/run-mesos`, "mesos-master"),
  rules("mesos-master"),
  unit(`${SECRETS}/zk-url`, "mesos-master"),
  unit(`${SECRETS}/credentials.json`, "mesos-master"),
  unit(`${SECRETS}/tls.env`, "mesos-master"),
  unit(`${ETC}/zoo.cfg`, "zookeeper"),
  ...["zookeeper", "mesos-master"].flatMap((name) => [
    wanted(`${SYSTEMD}/${name}.service`, name),
    wanted(`${SYSTEMD}/cdktf-mesos.target.wants/${name}.service`, name),
  ]),
  boots("weave zookeeper mesos-master"),
];

const AGENT: readonly FileCase[] = [
  named(STATUS, `${OPT}/lib/checks-agent.sh`),
  { file: `${OPT}/lib/role-agent.sh`, check: STATUS, words: "no file of a role" },
  { file: `${SECRETS}/curl`, check: STATUS, words: "^waiting +mesos-agent +curl" },
  mask("mesos-master"),
  {
    file: RESOLVED,
    read: "systemctl restart systemd-resolved",
    check: STATUS,
    words: "leader.weave.local has no address",
  },
  { file: `${ETC}/cni/weave.conf`, check: TASK, words: "Unknown CNI network 'weave'" },
  { file: "/opt/cni/bin/weave-net", check: TASK, words: "weave-net" },
  unit(`${OPT}/bin/serve-names`, "mesos-dns", "^waiting +mesos-dns"),
  {
    ...wanted(`${SYSTEMD}/mesos-dns@.service`, "'mesos-dns*'"),
    read: `${start("'mesos-dns*'")}; resolvectl flush-caches`,
    words: "leader.weave.local has no address",
  },
  unit(`${SECRETS}/tls.env`, "mesos-agent"),
  unit(`${OPT}/bin/prepare-agent`, "mesos-agent"),
  unit(`${OPT}/lib/task-limits.sh`, "mesos-agent"),
  unit(`${OPT}/bin/run-mesos`, "mesos-agent"),
  { file: `${OPT}/images/bin/mesos-containerizer`, check: TASK, words: "TASK_FAILED" },
  ...["agent-credential.json", "http-credentials.json"].map((name) =>
    unit(`${SECRETS}/${name}`, "mesos-agent"),
  ),
  unit(`${ETC}/image-gc.json`, "mesos-agent"),
  rules("mesos-agent"),
  ...extra("mesos-logs", {
    check: "systemctl is-active mesos-logs",
    words: "^(inactive|activating|failed)",
  }),
  ...extra("mesos-network", {
    check: "systemctl is-active mesos-network",
    words: "^(inactive|activating|failed)",
  }),
  ...extra("mesos-metrics", {
    check: `source ${ETC}/facts.env && curl --fail --silent --show-error --max-time 10 "http://$NODE_ADDRESS:6781/agent"`,
    words: "Empty reply|Couldn't connect|Connection refused",
  }),
  ...["bin/agent", "lib/agent.js"].map((file) => ({
    file: `${OPT}/${file}`,
    check: "agent; (($? == 2))",
    words: "agent: command not found|Cannot find module",
  })),
  { file: `${OPT}/bin/kept-logs`, check: "kept-logs payment 0 1", words: "kept-logs: command not found" },
  ...["mesos-dns", "mesos-agent"].flatMap((name) => [
    wanted(`${SYSTEMD}/${name}.service`, name),
    wanted(`${SYSTEMD}/cdktf-mesos.target.wants/${name}.service`, name),
  ]),
  boots("weave mesos-dns mesos-agent"),
];

/** Deletes the line of a key from a file. */
const without = (file: string, key: string) => ({ file, change: `sed -i '/^${key}=/d' "$FILE"` });

/** Gives a key in a file another value. */
const changed = (file: string, key: string, value: string) => ({
  file,
  change: `sed -i 's|^${key}=.*|${key}="${value}"|' "$FILE"`,
});

/** A setting without which a machine does not boot. */
const needed = (key: string): KeyCase => ({
  key,
  ...without(`${ETC}/node.env`, key),
  check: BOOT,
  words: `^failed +check-image +.*lacks: .*${key}`,
});

/** A setting whose value differs from the rest of the cluster. */
const setting = (key: string, value: string, rest: Omit<FileCase, "file" | "change">): KeyCase => ({
  key,
  ...changed(`${ETC}/node.env`, key, value),
  ...rest,
});

const fact = (key: string, value: string, rest: Omit<FileCase, "file" | "change">): KeyCase => ({
  key,
  ...changed(`${ETC}/facts.env`, key, value),
  ...rest,
});

const NEEDED: readonly KeyCase[] = [
  ...["CLUSTER_NAME", "MASTERS", "MESOS_QUORUM", "NODE_GENERATION", "NODE_ROLE"],
  ...["WEAVE_ENCRYPTED", "WEAVE_MTU", "WEAVE_RANGE"],
].map(needed);

/** Every key of a node's settings and facts, with the check that must notice when it is missing or has another value. */
export const KEY_CASES: Readonly<Record<NodeRole, readonly KeyCase[]>> = {
  master: [
    ...NEEDED,
    needed("MASTER_ID"),
    setting("CLUSTER_NAME", "other", {
      read: restart("mesos-master"),
      check: "bash /run/probe/name",
      words: "other",
    }),
    setting("MESOS_QUORUM", "2", {
      read: restart("mesos-master"),
      // ZooKeeper elects the master all the same, but it cannot read its registry
      check: STATUS,
      words: "^waiting +mesos-master +the leader .* cannot read the registry",
    }),
    setting("WEAVE_ENCRYPTED", "false", {
      read: restart("weave"),
      check: CLUSTER,
      words: "^waiting +weave +(1 of 3|.* is not connected to)",
    }),
    setting("WEAVE_MTU", "1300", {
      // the bridge keeps its MTU until it is made again
      read: `systemctl stop weave; IMAGE=/opt/weave; source ${OPT}/lib/weave-links.sh; links_remove; systemctl start weave`,
      check: "ip link show weave; ! ip link show weave | grep -q 'mtu 1300'",
      words: "mtu 1300",
    }),
    {
      key: "NODE_ADDRESS",
      ...without(`${ETC}/facts.env`, "NODE_ADDRESS"),
      check: STATUS,
      words: "NODE_ADDRESS",
    },
  ],
  agent: [
    ...NEEDED,
    needed("MESOS_RESOURCES"),
    setting("MASTERS", "10.0.0.9", {
      // without a master the start takes minutes
      read: "systemctl restart --no-block mesos-agent",
      check: STATUS,
      words: "^waiting +mesos-agent +activating, last words: .*waiting for Weave's plugin and a master",
    }),
    setting("WEAVE_ENCRYPTED", "false", {
      read: restart("weave"),
      // a single node cannot know how many peers there should be
      check: "node-status && node-status | grep -q 'connected to 2 peers'",
      words: "^ok +weave +connected to 0 peers",
    }),
    setting("WEAVE_RANGE", "10.96.0.0/12", {
      // without an address, the start never ends
      read: "systemctl restart --no-block weave",
      check: `! { ${WEAVE_SAYS}; } | grep -o 'Incompatible IP allocation ranges.*' && node-status`,
      words: "Incompatible IP allocation ranges",
    }),
    setting("MESOS_RESOURCES", "cpus:1;mem:1024", agentRefuses()),
    {
      key: "NODE_ADDRESS",
      ...without(`${ETC}/facts.env`, "NODE_ADDRESS"),
      check: STATUS,
      words: "NODE_ADDRESS",
    },
    fact("NODE_ZONE", "elsewhere", agentRefuses()),
    fact("NODE_TYPE", "m5.large", agentRefuses()),
    fact("NODE_RESOLVERS", "10.0.16.250", { read: restart("mesos-dns"), check: TASK, words: "TASK_FAILED" }),
    fact("MESOS_MASTERS_URL", "zk://10.0.0.4:2181/elsewhere", {
      read: restart("mesos-agent"),
      check: STATUS,
      words: "^waiting +mesos-agent +(not registered|/state)",
    }),
  ],
};

/** An agent does not start under its old id when its properties have changed. */
function agentRefuses() {
  return { read: restart("mesos-agent"), check: STATUS, words: "^waiting +mesos-agent +activating" };
}

/** Facts that masters have but do not need, because the same script collects them on all machines. */
export const FACTS_OF_AGENTS = ["NODE_ZONE", "NODE_TYPE", "NODE_RESOLVERS", "MESOS_MASTERS_URL"];

/** Every file of a node, with the check that must notice when it is missing. */
export const FILE_CASES: Readonly<Record<NodeRole, readonly FileCase[]>> = {
  master: [...COMMON, ...MASTER],
  agent: [...COMMON, ...AGENT],
};

/** Files for the reboots at night, with the reason why no case removes them. */
const forReboots = (...files: string[]) =>
  Object.fromEntries(
    files.map((file) => [file, "is for reboots at night, which the changes of the lab test"]),
  );

const ANSWERS = {
  ...forReboots(
    `${OPT}/bin/follow-reboots`,
    `${SYSTEMD}/mesos-reboots.service`,
    `${SYSTEMD}/cdktf-mesos.target.wants/mesos-reboots.service`,
  ),
  [`${STATE}/verdict.json`]: "is the output of node-status, which writes it each time",
  [`${OPT}/bin/receive-files`]: "is only needed until the machine has its secrets",
  [`${OPT}/lib/forget.sh`]: "is only needed by forget-identity, and when a host leaves the cluster",
  [`${OPT}/bin/forget-identity`]: "is for images: at the end of the drill it removes all the others",
  [`${OPT}/bin/unpack-image`]: "is only needed until the machine has Weave's image",
  ...Object.fromEntries(
    [
      ...["bin/verify-signature", "bin/follow-lock", "lib/identity.sh"].map((file) => `${OPT}/${file}`),
      ...["mesos", "node", "weaveImages"].map((name) => `${STATE}/artifacts/${name}.pin`),
    ].map((file) => [file, "is only needed until the machine has its cluster's Mesos and Weave"]),
  ),
  ...Object.fromEntries(
    ["node", "node.tar.gz", "sha256"].map((name) => [
      `/opt/cdktf-mesos-node/${name}`,
      "is installed like a package",
    ]),
  ),
  [`${STATE}/artifacts/node`]: "only tells people where Node has come from",
  "/usr/local/bin/weave": "is for people, and each start of Weave creates it again",
  "/etc/ssh/sshd_config.d/10-cdktf-mesos.conf":
    "forbids what the lab's image, like those on AWS, forbids already",
  [`${OPT}/lib/status-pauses.sh`]: "only spares the processor while checks wait",
  "/etc/systemd/network/10-cdktf-mesos.link": "is read by udev, which only virtual machines run",
  "/etc/needrestart/conf.d/cdktf-mesos.conf": "is read on Ubuntu, and the lab's machines are Debian",
};

/** Files that no case removes, with the reason. */
export const NOT_TAKEN: Readonly<Record<NodeRole, Readonly<Record<string, string>>>> = {
  master: {
    ...ANSWERS,
    [`${OPT}/bin/close-early-clients`]:
      "only helps clients that connect in the moment in which ZooKeeper starts",
    [`${OPT}/bin/repair-zookeeper`]: "is only needed after a full disk or a power cut",
    ...forReboots(
      ...["cluster-check", "order-reboots"].map((name) => `${OPT}/bin/${name}`),
      `${OPT}/lib/reboots.js`,
    ),
    [`${SECRETS}/tls.pem`]: "is empty, because this cluster has no TLS",
    "/opt/cni/bin/weave-net": "Weave puts its plugin on every machine, and only agents call it",
    [`${OPT}/lib/aws.sh`]: "is only needed where AWS adds agents",
    [`${OPT}/lib/aws-signature.sh`]: "is only needed where AWS adds agents",
  },
  agent: {
    ...ANSWERS,
    [`${SECRETS}/tls.pem`]: "is empty, because this cluster has no TLS",
    ...Object.fromEntries(
      [
        `${OPT}/images/bin/curl`,
        `${OPT}/lib/registry.sh`,
        `${OPT}/lib/registry.js`,
        `${OPT}/lib/layers.sh`,
        `${OPT}/images/bin/ask-registries`,
        `${SECRETS}/docker.json`,
      ].map((file) => [file, "is only needed to pull an image, and those of this drill are simulated"]),
    ),
    [`${OPT}/lib/master-ports.nft`]: "is for masters that run tasks, which the part one-server tests",
    "/etc/sysctl.d/60-cdktf-mesos.conf": "raises a limit that a machine of the lab cannot change",
    ...Object.fromEntries(
      [
        "lib/start.js",
        "images/bin/supervise-task",
        "images/bin/check-task",
        "images/bin/watch-health",
        ...["images/bin/check-port", "images/bin/task-init", "images/bin/run-attached"],
        ...["images/bin/follow-usage", "lib/task-namespaces.pl", "lib/task-rights.pl", "lib/seccomp.pl"],
        "images/bin/grant-access",
      ].map((file) => [
        `${OPT}/${file}`,
        "is only needed by tasks that the launcher starts, and this drill starts its own",
      ]),
    ),
    ...Object.fromEntries(
      [`${ETC}/cni/weave-aliases.conf`, `${OPT}/bin/weave-aliases`, `${SYSTEMD}/mesos-aliases@.service`].map(
        (file) => [file, "is only needed by tasks of an application, and this drill has none"],
      ),
    ),
    [`${OPT}/bin/serve-role`]: "is only needed by tasks with an IAM role, and this drill has none",
    [`${OPT}/bin/await-rules`]: "is only needed by protected tasks, and this drill has none",
    "/etc/systemd/journald@mesos-tasks.conf": "sets limits of a journal that works without them",
    [`${SYSTEMD}/mesos-agent.socket`]:
      "is for executors of an agent that uses TLS, and this cluster has none",
    ...Object.fromEntries(
      [
        `${OPT}/bin/join-by-role`,
        `${OPT}/bin/leave-cluster`,
        `${OPT}/lib/aws.sh`,
        `${OPT}/lib/aws-signature.sh`,
        `${SYSTEMD}/mesos-notices.service`,
      ].map((file) => [file, "is for machines that AWS may end, which the changes of the lab test"]),
    ),
    [`${SYSTEMD}/mesos-cloudwatch.service`]:
      "is for clusters with `taskLogDays`, which the changes of the lab test",
  },
};
