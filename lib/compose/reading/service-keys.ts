/** Every key of a service, with its shape and what becomes of it. Source: https://github.com/compose-spec/compose-spec */
import { posix } from "node:path";
import { withDefaults } from "./defaults";
import {
  anything,
  bytes,
  carried,
  duration,
  flag,
  idle,
  integer,
  listOf,
  mappingOf,
  missed,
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
      source: carried(text),
      target: carried(text),
      ...idle("uid gid", "Compose ignores it too; set it in RUN --mount", text),
      ...idle("mode", "Compose ignores it too; set it in RUN --mount", mode),
    }),
  ),
  (source) => ({ source }),
);

const build = orText(
  object({
    context: carried(
      scalar("a folder", (value, reading) =>
        /^git@|:\/\//.test(value) ? value : resolvePath(value, reading),
      ),
    ),
    dockerfile: carried(text),
    dockerfile_inline: carried(text),
    target: carried(text),
    args: carried(variables),
    secrets: carried(
      listOf(buildSecret, (entry) => memberText(entry, "target") || memberText(entry, "source")),
    ),
    ...idle("cache_from cache_to no_cache no_cache_filter pull", "a deploy builds when a file has changed"),
    ...idle(
      "labels tags platforms provenance sbom",
      "the image is only for the cluster, and for linux/amd64",
    ),
    ...missed("network extra_hosts isolation shm_size ulimits", "the builder runs with its own defaults"),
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
      target: carried(integer),
      published: carried(text),
      host_ip: carried(text),
      protocol: carried(text),
      mode: carried(text),
      name: carried(text),
      app_protocol: carried(text),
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
  type: carried(oneOf("volume", "bind", "tmpfs", "image", "npipe", "cluster")),
  source: carried(text),
  target: carried(scalar("a path", (value) => posix.normalize(value).replace(/(?<=.)\/$/, ""))),
  read_only: carried(flag),
  volume: carried(
    object({
      subpath: carried(text),
      nocopy: carried(flag),
      ...idle("labels", "a folder in the volume has no labels"),
    }),
  ),
  tmpfs: carried(object({ size: carried(bytes), mode: carried(mode) })),
  ...idle("bind consistency image", "nothing of an agent is mounted"),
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
    source: carried(text),
    target: carried(text),
    uid: carried(text),
    gid: carried(text),
    mode: carried(mode),
  });
  return listOf(
    orText(needing("source", long), (source) => ({ source })),
    (entry) => posix.resolve(folder, memberText(entry, "target") || memberText(entry, "source")),
  );
}

/** An override may have only some of its keys. */
const dependency = object({
  condition: carried(oneOf("service_started", "service_healthy", "service_completed_successfully")),
  required: carried(flag),
  restart: carried(flag, "`restartWith`"),
});

const healthcheck = object({
  test: carried(healthTest),
  disable: carried(flag),
  retries: carried(integer),
  interval: carried(duration),
  timeout: carried(duration),
  start_period: carried(duration),
  ...idle("start_interval", "checks are at most 10 seconds apart anyway", duration),
});

const CPUS = "[a limit on its CPUs](compose.md#restrictions)";
const PROCESSES = "[a limit on its processes and threads](compose.md#restrictions)";

const resources = object({
  limits: carried(
    object({
      memory: carried(bytes, "`memoryLimitMiB`"),
      cpus: carried(number, CPUS),
      pids: carried(number, PROCESSES),
    }),
  ),
  reservations: carried(
    object({
      memory: carried(bytes, "`memoryMiB`"),
      cpus: carried(number, "`cpus`"),
      ...refused(
        "devices generic_resources",
        "tasks get no devices or GPUs; remove it, or run this service elsewhere",
      ),
    }),
  ),
});

const placement = object({
  constraints: carried(texts, "[only those that every agent meets](compose.md#restrictions)"),
  max_replicas_per_node: carried(integer, "1 sets `spread` for several replicas"),
  ...idle("preferences", "use the properties agentGroup and spread"),
});

const deploy = object({
  replicas: carried(integer, "`replicas`"),
  mode: carried(
    oneOf("replicated", "global", "replicated-job", "global-job"),
    "`replicated-job` is a job; `global` is one replica",
  ),
  resources: carried(resources),
  update_config: carried(
    object({
      order: carried(oneOf("start-first", "stop-first"), "`updateStrategy`"),
      ...idle(
        "parallelism delay failure_action monitor max_failure_ratio",
        "an update changes one replica after another, and is undone if it fails",
      ),
    }),
  ),
  ...idle("rollback_config", "an update changes one replica after another, and is undone if it fails"),
  restart_policy: carried(anything, "overrides `restart`"),
  placement: carried(placement),
  endpoint_mode: carried(text, "`dnsrr` sets `fixedAddress` to false"),
  labels: carried(labels, ROUTES),
});

const network = object({
  aliases: carried(texts, "`aliases`"),
  ...refused(
    "ipv4_address ipv6_address link_local_ips",
    "a task gets another address at each start; remove it, and use the service's name",
  ),
  ...idle("interface_name mac_address driver_opts priority gw_priority", "a task has one network interface"),
});

const limits = object({ soft: carried(integer), hard: carried(integer) });

/** A number stays one until all files are merged, because a mapping replaces it as a whole. */
const ulimit: Shape = {
  ...limits,
  read: (tree, ...rest) => (typeof tree.value === "object" ? limits : integer).read(tree, ...rest),
};

const longEnvFile = needing(
  "path",
  object({ path: carried(path), required: carried(flag), format: carried(oneOf("raw")) }),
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

const HOST = "a task gets nothing of its agent; remove it, or run this service elsewhere";

/** The shape of a service. */
export const SERVICE: Shape = object({
  image: carried(text, "`image`"),
  build: carried(
    build,
    "an [image from a folder](../images.md), with `context`, `dockerfile`, `dockerfile_inline`, `target`, `args` and [`secrets`](../images.md#secrets-for-a-build)",
  ),
  pull_policy: carried(anything, "[the choice between `image` and `build`](compose.md#images)"),
  command: carried(command, "`args`"),
  entrypoint: carried(command, "`command`"),
  environment: carried(variables, "`environment` and [`secrets`](../compose.md#secrets)"),
  env_file: carried(
    oneOrMore(listOf(envFile, (entry) => `${memberText(entry, "path")} ${memberText(entry, "spelling")}`)),
    "[`secrets`](../compose.md#secrets)",
  ),
  secrets: carried(grants("/run/secrets"), "secret `files`"),
  configs: carried(grants("/"), "`files`"),
  volumes: carried(
    listOf(mount, (entry) => memberText(entry, "target")),
    "[`volumes`, `files` or `tmpfs`](../compose.md#data-and-files)",
  ),
  volumes_from: carried(texts, "the other service's mounts"),
  tmpfs: carried(oneOrMore(listOf(text, ({ value }) => String(value).replace(/=.*/s, ""))), "`tmpfs`"),
  shm_size: carried(bytes, "`sharedMemoryMiB`"),
  read_only: carried(flag, "`readOnlyRoot`"),
  ports: carried(ports, "`ports`, and [with `portCidrs`](compose-ports.md) also `publishedPorts`"),
  expose: carried(texts, "`ports`, which [opens nothing](../compose.md#ports)"),
  depends_on: carried(
    orList(mappingOf(dependency), (name) => [name, { condition: "service_started", required: true }]),
    "[the order of a deploy](../compose.md#order-health-and-jobs)",
  ),
  links: carried(texts, "that order, `restartWith` and `aliases`"),
  healthcheck: carried(healthcheck, "[`healthCheck`](../compose.md#order-health-and-jobs)"),
  restart: carried(text, "`mayComplete`, unless it is `always` or `unless-stopped`; the `tries` of a job"),
  networks: carried(
    orList(mappingOf(network), (name) => [name, {}]),
    "[`networks`](../isolation.md), `aliases`",
  ),
  network_mode: carried(text, "only `bridge` and `default`"),
  container_name: carried(text, "`aliases`"),
  hostname: carried(text, "`localHostName` and `aliases`"),
  extra_hosts: carried(hosts, "`extraHosts`, without `host-gateway`"),
  user: carried(text, "`user`"),
  working_dir: carried(text, "`workingDirectory`"),
  stop_signal: carried(text, "`stopSignal`"),
  stop_grace_period: carried(duration, "`killGraceSec`"),
  ulimits: carried(mappingOf(ulimit), "`ulimits`"),
  cap_add: carried(texts, "`capabilities`; those that reach the agent are refused"),
  cap_drop: carried(texts, "`capabilities`; those that reach the agent are refused"),
  security_opt: carried(
    texts,
    "`no-new-privileges` always holds; `seccomp=unconfined` turns [the filter](containers.md#system-calls) off; profiles are refused",
  ),
  init: carried(flag, "chooses [process 1](containers.md#process-1)"),
  mem_limit: carried(bytes, "`memoryLimitMiB`"),
  mem_reservation: carried(bytes, "`memoryMiB`"),
  cpus: carried(number, CPUS),
  cpu_quota: carried(number, CPUS),
  cpu_period: carried(number, CPUS),
  pids_limit: carried(number, PROCESSES),
  scale: carried(integer, "`replicas`"),
  deploy: carried(deploy),
  platform: carried(text, "only `linux/amd64`"),
  profiles: carried(texts, "read as by Compose"),
  extends: carried(
    orText(needing("service", object({ service: carried(text), file: carried(path) })), (service) => ({
      service,
    })),
    "read as by Compose",
  ),
  labels: carried(labels, ROUTES),
  label_file: carried(labelFiles, ROUTES),
  ...idle("annotations", "no tool reads them"),
  logging: carried(anything, "`driver: none` drops the output; other settings have no effect"),
  ...idle("attach", STORED_OUTPUT),
  ...idle("tty stdin_open", "a task has no terminal, so a shell that waits for input ends at once", flag),
  ...idle("develop", "it is for development"),
  ...idle("pull_refresh_after", "a tag stays at its digest until you run cdktf-mesos deploy --pull"),
  ...idle("cpu_shares blkio_config", "tasks share CPUs by their reservations, and disks equally"),
  ...idle(
    "cpu_count cpu_percent cpu_rt_period cpu_rt_runtime",
    "it is for Windows, or for real-time scheduling",
  ),
  ...idle(
    "mem_swappiness memswap_limit oom_kill_disable oom_score_adj",
    "tasks do not swap, and the agent decides about those that use too much memory",
  ),
  ...idle("mac_address domainname isolation", "Mesos sets it"),
  ...missed("dns dns_opt dns_search", "tasks ask the cluster's DNS"),
  ...missed("sysctls", "a task has the kernel's defaults", labels),
  ...missed("group_add", "a task has only the groups of its user; write user: NAME:GROUP"),
  ...missed("external_links", "reach another task by its hostName"),
  ...missed("ipc userns_mode cgroup uts", "each task has namespaces of its own"),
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
