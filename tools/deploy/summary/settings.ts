/** Lists the settings of a spec by the names that a plan gives them. */
import {
  type ContainerSpec,
  type Init,
  type MountStep,
  tmpfsOptions,
  UNLIMITED,
} from "../../../lib/contracts/container-spec";
import type { Routes } from "../../../lib/contracts/declaration-format";
import { REPLICAS_PREFIX } from "../../../lib/contracts/container-format";
import { FILE_PREFIX } from "../../../lib/contracts/definition-format";
import {
  type CheckSpec,
  concurrentResources,
  type RestartLimit,
  type TaskVersion,
  type VolumeSpec,
} from "../../../lib/contracts/task-spec";

export type { Routes };

/**
 * - `number`: it cannot be a secret
 * - `name`: it is shown unless Terraform calls it sensitive
 * - `text`: it may be anything, also a password
 * - `hidden`: it is only compared
 * - `member`: it is there or not, and its key says all
 */
export type Kind = "number" | "name" | "text" | "hidden" | "member";

/** Values by the names of their properties. */
export type Settings = ReadonlyMap<string, { readonly kind: Kind; readonly value: string }>;

/** A property without a value is left out. */
type Entry = readonly [name: string, kind: Kind, value: string | number | undefined];

/** Stands for the values of a task's secrets, and of the variables of a Compose service. They share one hash, so a plan cannot tell which has changed. */
export const SECRET_VALUES = "the value of a variable or a secret";

/** Stands for the settings with which the container of a Compose service behaves as in Docker. */
const CONTAINER = "Docker-like container";

/** The values of the key `init` in a Compose file. */
const INITS: Readonly<Record<Init, string>> = { follows: "default", stays: "true", none: "false" };

/** The settings whose change restarts a task. What follows from others is left out. */
export function settingsOf(spec: TaskVersion): Settings {
  const { shellCommand, command, args, served, job, container = {} } = spec;
  const listed = (...lists: (readonly (number | string)[] | undefined)[]) =>
    lists.flatMap((list) => list ?? []).join(" ") || undefined;
  const udp = served?.udp.map((port) => `${port}/udp`);
  const each = <Value>(
    record: Readonly<Record<string, Value>> = {},
    entry: (key: string, value: Value) => Entry,
  ) => Object.entries(record).map(([key, value]) => entry(key, value));
  return settings([
    ["image", "name", spec.image],
    ...(spec.volumes ?? []).map((volume) => member(volumeText(volume))),
    ["cpus", "number", spec.cpus],
    ["memoryMiB", "number", spec.memoryMiB],
    ["memoryLimitMiB", "number", spec.memoryLimitMiB],
    ["agentGroup", "name", spec.agentGroup],
    member("spread", spec.spread === true),
    ["hostPorts", "number", listed(spec.hostPorts)],
    ["ports", "number", listed(spec.ports, udp)],
    ["shellCommand", "text", shellCommand],
    ["command", "text", command?.join(" ")],
    ["args", "text", args?.join(" ")],
    ...each(
      spec.environment,
      (name, value) => fileEntry(name, value) ?? [`environment.${name}`, "text", value],
    ),
    ...each(spec.secrets, (name, source) => {
      const value = Object.values(source).join(" ");
      return fileEntry(name, value) ?? [`secrets.${name}`, "hidden", value];
    }),
    ...containerEntries(container),
    ...(spec.healthCheck ? checkEntries(spec.healthCheck) : []),
    ["killGraceSec", "number", spec.killGraceSec],
    ["localHostName", "name", spec.localHostName],
    ...each(spec.labels, (key, value) => [`labels.${key}`, "text", value]),
    ["restart policy", "name", spec.restart === undefined ? undefined : restartText(spec.restart)],
    ["uploaded files", "hidden", spec.uploads],
    ...each(spec.follows, (name, hash) => [`${name} (restartWith)`, "hidden", hash]),
    ["updateStrategy", "name", spec.updateStrategy],
    ["secretsVersion", "hidden", spec.secretsVersion],
    [SECRET_VALUES, "hidden", listed([spec.secretsHash ?? [], spec.terraformSecretsHash ?? []].flat())],
    ["application", "name", spec.application],
    ["aliases", "name", listed(spec.aliases?.filter((alias) => !alias.startsWith(REPLICAS_PREFIX)))],
    member("allowConcurrentWriters", concurrentResources(spec).length > 0),
    [
      "routed ports",
      "number",
      served &&
        listed(
          served.http,
          served.tcp.map((port) => `${port}/tcp`),
          udp,
        ),
    ],
    ["routed ports: drainSec", "number", served?.drainSec],
    ...Object.entries(job ?? {}).map(([name, value]): Entry => [name, "name", value as string | number]),
  ]);
}

/** The properties of routes and published ports. */
export function routeSettings({ routes = [], ports = [] }: Routes): Settings {
  return settings([
    ...routes.flatMap((route): Entry[] => {
      const title = `${route.host ?? "*"}${route.path ?? ""}`;
      return [
        member(title),
        [`${title}: port`, "number", route.port],
        [`${title}: pathMatch`, "name", route.pathMatch],
        [`${title}: taskPath`, "name", route.taskPath],
        [`${title}: redirectTo`, "name", route.redirectTo],
        [`${title}: cidrs`, "name", route.cidrs?.join(" ")],
        [`${title}: certificate`, "name", route.certificate],
        [`${title}: password`, "name", (route.hasPassword ?? route.user !== undefined) ? "set" : undefined],
      ];
    }),
    ...ports.flatMap(({ protocol, port, taskPort, cidrs, keepClientAddress }): Entry[] => [
      [`${protocol} ${port}`, "name", cidrs.join(" ")],
      [`${protocol} ${port}: taskPort`, "number", taskPort === port ? undefined : taskPort],
      [`${protocol} ${port}: keepClientAddress`, "name", keepClientAddress ? "set" : undefined],
    ]),
  ]);
}

function settings(entries: readonly Entry[]): Settings {
  return new Map(
    entries.flatMap(([name, kind, value]) =>
      value === undefined ? [] : [[name, { kind, value: `${value}` }]],
    ),
  );
}

function member(name: string, isPresent = true): Entry {
  return [name, "member", isPresent ? "" : undefined];
}

function volumeText({ folder, subPath, path, isReadOnly }: VolumeSpec): string {
  const volume = [folder.split("/").at(-1), subPath].filter(Boolean).join("/");
  return `volume ${volume} at ${path}${isReadOnly ? " (read-only)" : ""}`;
}

/** The entry of a variable or a secret that has the content of a file. */
function fileEntry(name: string, value: string): Entry | undefined {
  return name.startsWith(FILE_PREFIX)
    ? [`files (number ${name.slice(FILE_PREFIX.length)})`, "hidden", value]
    : undefined;
}

function restartText(limit: RestartLimit): string {
  if (limit === "if-served") return "once it has served";
  return limit === "unlimited" ? "without a limit" : `with at most ${limit} retries`;
}

function containerEntries(spec: ContainerSpec): Entry[] {
  const { init, imageVolumes, extraHosts = {}, ulimits = {} } = spec;
  const limit = (value: number) => (value === UNLIMITED ? "unlimited" : value);
  const limits = Object.entries(ulimits).map(
    ([name, { soft, hard }]) => `${name}=${limit(soft)}:${limit(hard)}`,
  );
  const hosts = Object.entries(extraHosts).map(([name, address]) => `${address} ${name}`);
  const flags = {
    [CONTAINER]: init,
    "seccomp filter": spec.seccomp,
    "check for image volumes that are not kept": imageVolumes?.isGuarded,
    mayComplete: spec.mayComplete,
    readOnlyRoot: spec.readOnlyRoot,
  };
  const names = {
    [`${CONTAINER}: init`]: init && INITS[init],
    [`${CONTAINER}: capabilities`]: spec.addedCapabilities?.join(" "),
    [`${CONTAINER}: name`]: spec.identity?.containerName,
    "dropped capabilities": spec.droppedCapabilities?.join(" "),
    "image volumes that are not kept": imageVolumes?.unkept?.join(" "),
    keptVolume: imageVolumes?.undeclared,
    ulimits: limits.join(" ") || undefined,
    extraHosts: hosts.join() || undefined,
  };
  const plain = ["user", "workingDirectory", "stopSignal", "role", "cpuLimit", "processLimit"] as const;
  return [
    ...Object.entries(flags).flatMap(([name, isSet]) => (isSet ? [member(name)] : [])),
    ...Object.entries(names).map(([name, value]): Entry => [name, "name", value]),
    ...plain.map((name): Entry => [name, "name", spec[name]]),
    ["files", "hidden", spec.archive],
    ...(spec.mounts ?? []).flatMap(mountEntries),
  ];
}

function mountEntries(step: MountStep): Entry[] {
  if (step.kind === "volume") return [];
  if (step.kind !== "tmpfs")
    return [member(`${step.kind} ${step.path}${step.owner ? ` (${step.owner})` : ""}`)];
  return [member(`tmpfs ${step.path} (${tmpfsOptions(step).join()})`)];
}

function checkEntries(check: CheckSpec): Entry[] {
  return [
    ["healthCheck", "port" in check ? "name" : "text", questionText(check)],
    ["healthCheck: intervalSec", "number", check.intervalSec],
    ["healthCheck: timeoutSec", "number", check.timeoutSec],
    ["healthCheck: graceSec", "number", check.graceSec],
    ["healthCheck: consecutiveFailures", "number", check.consecutiveFailures ?? "unlimited"],
    ["healthCheck: failures until unhealthy", "number", check.unhealthyAfter],
  ];
}

function questionText(check: CheckSpec): string {
  if (check.kind === "http") return `http ${check.port} ${check.path}`;
  if (check.kind === "tcp") return `tcp ${check.port}`;
  if (check.kind === "image") return "of the image";
  return check.kind === "shell" ? check.command : check.words.join(" ");
}
