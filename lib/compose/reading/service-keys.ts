/** Every key of a service, with its shape and what becomes of it. Source: https://github.com/compose-spec/compose-spec */
import { posix } from "node:path";
import { withDefaults } from "./defaults";
import {
  anything,
  bytes,
  supported,
  duration,
  flag,
  ignored,
  integer,
  listOf,
  mappingOf,
  ignoredWithWarning,
  mode,
  number,
  object,
  oneOf,
  oneOrMore,
  orList,
  orText,
  path,
  refuse,
  refused,
  resolvePath,
  scalar,
  type Shape,
  text,
} from "./shapes";
import {
  command,
  healthTest,
  hosts,
  labelFiles,
  labels,
  parseMount,
  parsePorts,
  splitVariable,
} from "./short-forms";
import { derived, find, membersOf, type Tree, withMember } from "./tree";

const ROUTES = "[`routes`](compose-proxies.md), from those of Traefik; others have no effect";

const texts = listOf(text);

/** Variables by their names. One without a value gets it from `.env` or the shell. */
const variables: Shape = {
  ...orList(
    mappingOf({ read: (tree, ...rest) => (tree.value === null ? tree : text.read(tree, ...rest)) }),
    splitVariable,
  ),
  mergesAsList: true,
};

const memberText = (entry: Tree, name: string): string => String(find(entry, name)?.value ?? "");

function needing(name: string, shape: Shape): Shape {
  return {
    ...shape,
    read(tree, ...rest) {
      const read = shape.read(tree, ...rest);
      return membersOf(read).has(name) ? read : refuse(tree, `a mapping with a valid "${name}"`);
    },
  };
}

function havingDefaults(shape: Shape, defaults: object): Shape {
  return { ...shape, read: (...args) => withDefaults(shape.read(...args), defaults) };
}

const buildSecret = orText(
  needing(
    "source",
    object({
      source: supported(text),
      target: supported(text),
      ...ignored("uid gid", "Compose ignores it too; set it in RUN --mount", text),
      ...ignored("mode", "Compose ignores it too; set it in RUN --mount", mode),
    }),
  ),
  (source) => ({ source }),
);

const build = orText(
  object({
    context: supported(
      scalar("a folder", (value, reading) =>
        /^git@|:\/\//.test(value) ? value : resolvePath(value, reading),
      ),
    ),
    dockerfile: supported(text),
    dockerfile_inline: supported(text),
    target: supported(text),
    args: supported(variables),
    secrets: supported(
      listOf(buildSecret, (entry) => memberText(entry, "target") || memberText(entry, "source")),
    ),
    ...ignored(
      "cache_from cache_to no_cache no_cache_filter pull",
      "a deploy builds when a file has changed",
    ),
    ...ignored(
      "labels tags platforms provenance sbom",
      "the image is only for the cluster, and for linux/amd64",
    ),
    ...ignoredWithWarning(
      "network extra_hosts isolation shm_size ulimits",
      "a build that needs it fails; build and push such an image yourself, and name it in image",
    ),
    ...refused(
      "additional_contexts ssh privileged entitlements",
      "a deploy cannot pass it to the builder; build and push the image yourself, and name it in image",
    ),
  }),
  (context) => ({ context }),
);

const port = needing(
  "target",
  havingDefaults(
    object({
      target: supported(integer),
      published: supported(text),
      host_ip: supported(text),
      protocol: supported(text),
      mode: supported(text),
      name: supported(text),
      app_protocol: supported(text),
    }),
    { mode: "ingress", protocol: "tcp" },
  ),
);

const ports = listOf(
  {
    ...port,
    read: (tree, at, reading) =>
      typeof tree.value === "object"
        ? port.read(tree, at, reading)
        : derived(tree, parsePorts(String(tree.value), tree, reading)),
  },
  (entry) =>
    [
      memberText(entry, "host_ip") || "0.0.0.0",
      ...["published", "target", "protocol"].map((name) => memberText(entry, name)),
    ].join(" "),
);

const longMount = object({
  type: supported(oneOf("volume", "bind", "tmpfs", "image", "npipe", "cluster")),
  source: supported(text),
  target: supported(scalar("a path", (value) => posix.normalize(value).replace(/(?<=.)\/$/, ""))),
  read_only: supported(flag),
  volume: supported(
    object({
      subpath: supported(text),
      nocopy: supported(flag),
      ...ignored("labels", "a folder in the volume has no labels"),
    }),
  ),
  tmpfs: supported(object({ size: supported(bytes), mode: supported(mode) })),
  ...ignored("bind consistency image", "nothing of an agent is mounted"),
});

const mount = orText(
  needing(
    "type",
    needing("target", {
      ...longMount,
      read(tree, at, reading) {
        const read = longMount.read(tree, at, reading);
        const source = memberText(read, "type") === "bind" ? find(read, "source") : undefined;
        if (source === undefined) return read;
        const isRelative = derived(source, !/^(?:[/~\\]|[a-z]:)/i.test(String(source.value)));
        return withMember(
          withMember(read, "source", path.read(source, at, reading)),
          "isRelative",
          isRelative,
        );
      },
    }),
  ),
  parseMount,
);

/** The secrets or configs of a service. */
function grants(folder: string): Shape {
  const long = object({
    source: supported(text),
    target: supported(text),
    uid: supported(text),
    gid: supported(text),
    mode: supported(mode),
  });
  return listOf(
    orText(needing("source", long), (source) => ({ source })),
    (entry) => posix.resolve(folder, memberText(entry, "target") || memberText(entry, "source")),
  );
}

/** An override may have only some of its keys. */
const dependency = object({
  condition: supported(oneOf("service_started", "service_healthy", "service_completed_successfully")),
  required: supported(flag),
  restart: supported(flag, "`restartWith`"),
});

const healthcheck = object({
  test: supported(healthTest),
  disable: supported(flag),
  retries: supported(integer),
  interval: supported(duration),
  timeout: supported(duration),
  start_period: supported(duration),
  ...ignored("start_interval", "checks are at most 10 seconds apart anyway", duration),
});

const CPUS = "[a limit on its CPUs](compose.md#restrictions)";
const PROCESSES = "[a limit on its processes and threads](compose.md#restrictions)";

const resources = object({
  limits: supported(
    object({
      memory: supported(bytes, "`memoryLimitMiB`"),
      cpus: supported(number, CPUS),
      pids: supported(number, PROCESSES),
    }),
  ),
  reservations: supported(
    object({
      memory: supported(bytes, "`memoryMiB`"),
      cpus: supported(number, "`cpus`"),
      ...refused(
        "devices generic_resources",
        "tasks get no devices or GPUs; remove it, or run this service elsewhere",
      ),
    }),
  ),
});

const placement = object({
  constraints: supported(texts, "[only those that every agent meets](compose.md#restrictions)"),
  max_replicas_per_node: supported(integer, "1 sets `spread` for several replicas"),
  ...ignored("preferences", "use the properties agentGroup and spread"),
});

const deploy = object({
  replicas: supported(integer, "`replicas`"),
  mode: supported(
    oneOf("replicated", "global", "replicated-job", "global-job"),
    "`replicated-job` is a job; `global` is one replica",
  ),
  resources: supported(resources),
  update_config: supported(
    object({
      order: supported(oneOf("start-first", "stop-first"), "`updateStrategy`"),
      ...ignored(
        "parallelism delay failure_action monitor max_failure_ratio",
        "an update changes one replica after another, and is undone if it fails",
      ),
    }),
  ),
  ...ignored("rollback_config", "an update changes one replica after another, and is undone if it fails"),
  restart_policy: supported(anything, "overrides `restart`"),
  placement: supported(placement),
  endpoint_mode: supported(text, "`dnsrr` sets `fixedAddress` to false"),
  labels: supported(labels, ROUTES),
});

const network = object({
  aliases: supported(texts, "`aliases`"),
  ...refused(
    "ipv4_address ipv6_address link_local_ips",
    "a task gets another address at each start; remove it, and use the service's name",
  ),
  ...ignored(
    "interface_name mac_address driver_opts priority gw_priority",
    "a task has one network interface",
  ),
});

const limits = object({ soft: supported(integer), hard: supported(integer) });

/** A number stays one until all files are merged, because a mapping replaces it as a whole. */
const ulimit: Shape = {
  ...limits,
  read: (tree, ...rest) => (typeof tree.value === "object" ? limits : integer).read(tree, ...rest),
};

const longEnvFile = needing(
  "path",
  object({ path: supported(path), required: supported(flag), format: supported(oneOf("raw")) }),
);

/** To Compose, `a.env` and `./a.env` are two entries, so the later one is read again. */
const envFile = orText(
  {
    ...longEnvFile,
    read(tree, ...rest) {
      const [read, written] = [longEnvFile.read(tree, ...rest), memberText(tree, "path")];
      return posix.normalize(written) === written
        ? read
        : withMember(read, "spelling", derived(tree, written));
    },
  },
  (file) => ({ path: file }),
);

/** The reason why settings for the output have no effect. */
export const STORED_OUTPUT = "the output goes to the agent's journal, and to cdktf-mesos logs";

const CAPABILITIES = "[`capabilities`](containers.md#compose-services)";

const HOST = "a task gets nothing of its agent; remove it, or run this service elsewhere";

/** The shape of a service. */
export const SERVICE: Shape = object({
  image: supported(text, "`image`"),
  build: supported(
    build,
    "an [image from a folder](../images.md), with `context`, `dockerfile`, `dockerfile_inline`, `target`, `args` and [`secrets`](../images.md#secrets-for-a-build)",
  ),
  pull_policy: supported(anything, "[the choice between `image` and `build`](compose.md#images)"),
  command: supported(command, "`args`"),
  entrypoint: supported(command, "`command`"),
  environment: supported(variables, "`environment` and [`secrets`](../compose.md#secrets)"),
  env_file: supported(
    oneOrMore(listOf(envFile, (entry) => `${memberText(entry, "path")} ${memberText(entry, "spelling")}`)),
    "[`secrets`](../compose.md#secrets)",
  ),
  secrets: supported(grants("/run/secrets"), "secret `files`"),
  configs: supported(grants("/"), "`files`"),
  volumes: supported(
    listOf(mount, (entry) => memberText(entry, "target")),
    "[`volumes`, `files` or `tmpfs`](../compose.md#data-and-files)",
  ),
  volumes_from: supported(texts, "the other service's mounts"),
  tmpfs: supported(oneOrMore(listOf(text, ({ value }) => String(value).replace(/=.*/s, ""))), "`tmpfs`"),
  shm_size: supported(bytes, "`sharedMemoryMiB`"),
  read_only: supported(flag, "`readOnlyRoot`"),
  ports: supported(ports, "`ports`, and [with `portCidrs`](compose-ports.md) also `publishedPorts`"),
  expose: supported(texts, "`ports`, which [opens nothing](../compose.md#ports)"),
  depends_on: supported(
    orList(mappingOf(dependency), (name) => [name, { condition: "service_started", required: true }]),
    "[the order of a deploy](../compose.md#order-health-and-jobs)",
  ),
  links: supported(texts, "that order, `restartWith` and `aliases`"),
  healthcheck: supported(healthcheck, "[`healthCheck`](../compose.md#order-health-and-jobs)"),
  restart: supported(text, "`mayComplete`, unless it is `always` or `unless-stopped`; the `tries` of a job"),
  networks: supported(
    orList(mappingOf(network), (name) => [name, {}]),
    "[`networks`](../isolation.md), `aliases`",
  ),
  network_mode: supported(text, "only `bridge` and `default`"),
  container_name: supported(text, "`aliases`"),
  hostname: supported(text, "`localHostName` and `aliases`"),
  extra_hosts: supported(hosts, "`extraHosts`, without `host-gateway`"),
  user: supported(text, "`user`"),
  working_dir: supported(text, "`workingDirectory`"),
  stop_signal: supported(text, "`stopSignal`"),
  stop_grace_period: supported(duration, "`killGraceSec`"),
  ulimits: supported(mappingOf(ulimit), "`ulimits`"),
  cap_add: supported(texts, CAPABILITIES),
  cap_drop: supported(texts, CAPABILITIES),
  security_opt: supported(
    texts,
    "`no-new-privileges` always holds; `seccomp=unconfined` turns [the filter](containers.md#system-calls) off; profiles are refused",
  ),
  init: supported(flag, "chooses [process 1](containers.md#process-1)"),
  mem_limit: supported(bytes, "`memoryLimitMiB`"),
  mem_reservation: supported(bytes, "`memoryMiB`"),
  cpus: supported(number, CPUS),
  cpu_quota: supported(number, CPUS),
  cpu_period: supported(number, CPUS),
  pids_limit: supported(number, PROCESSES),
  scale: supported(integer, "`replicas`"),
  deploy: supported(deploy),
  platform: supported(text, "only `linux/amd64`"),
  profiles: supported(texts, "read as by Compose"),
  extends: supported(
    orText(needing("service", object({ service: supported(text), file: supported(path) })), (service) => ({
      service,
    })),
    "read as by Compose",
  ),
  labels: supported(labels, ROUTES),
  label_file: supported(labelFiles, ROUTES),
  ...ignored("annotations", "no tool reads them"),
  logging: supported(anything, "`driver: none` drops the output; other settings have no effect"),
  ...ignored("attach", STORED_OUTPUT),
  ...ignored("tty stdin_open", "a task has no terminal, so a shell that waits for input ends at once", flag),
  ...ignored("develop", "it is for development"),
  ...ignored("pull_refresh_after", "a tag stays at its digest until you run cdktf-mesos deploy --pull"),
  ...ignored("cpu_shares blkio_config", "tasks share CPUs by their reservations, and disks equally"),
  ...ignored(
    "cpu_count cpu_percent cpu_rt_period cpu_rt_runtime",
    "it is for Windows, or for real-time scheduling",
  ),
  ...ignored(
    "mem_swappiness memswap_limit oom_kill_disable oom_score_adj",
    "tasks do not swap, and the agent decides about those that use too much memory",
  ),
  ...ignored("mac_address isolation", "Mesos sets it"),
  ...ignoredWithWarning("domainname", "the host name lacks this domain; write the whole name in hostname"),
  ...ignoredWithWarning(
    "dns dns_opt dns_search",
    "a name that needs these settings does not resolve; list it in extra_hosts",
  ),
  ...ignoredWithWarning(
    "sysctls",
    "a program that needs these values fails; every user may already ping, and listen on low ports",
    labels,
  ),
  ...ignoredWithWarning(
    "group_add",
    "the service cannot open the files of these groups; write user: NAME:GROUP",
  ),
  ...ignoredWithWarning(
    "external_links",
    "these names do not resolve; use the hostName of the other task, and the property links",
  ),
  ...ignoredWithWarning("userns_mode cgroup uts", "a program that needs a namespace of the host fails"),
  ipc: supported(anything, "a namespace of its own, also with `host`; that of another service is refused"),
  ...refused(
    "cpuset storage_opt cgroup_parent",
    "such a limit cannot be enforced here; remove it, and use cpus and mem_limit",
  ),
  ...refused("privileged use_api_socket", HOST, flag),
  ...refused("pid devices device_cgroup_rules gpus runtime credential_spec", HOST),
  ...refused(
    "pre_start post_start pre_stop",
    "tasks have no hooks; put the command into the entrypoint, or into a service that runs once",
  ),
  ...refused("provider models", "it needs a plugin of Docker; run the program as a service with an image"),
});
