/** Turns definitions and routes back into the properties that a program has set. */
import {
  type ContainerSpec,
  type Init,
  type MountStep,
  tmpfsOptions,
  UNLIMITED,
} from "../../../lib/contracts/container-spec";
import type { Routes } from "../../../lib/contracts/declaration-format";
import { REPLICAS_PREFIX } from "../../../lib/contracts/container-format";
import { ENDLESS_FAILURES } from "../../../lib/contracts/lifecycle-format";
import {
  FOLLOWS_PREFIX,
  LABEL_PREFIX,
  type Mount,
  type TaskInfo,
  VALUES_MARK,
  type Variable,
} from "../../../lib/contracts/definition-format";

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

/** Stands for the values of a service from a Compose file. They share one hash, so a plan cannot tell which has changed. */
export const SECRET_VALUES = "the value of a variable or a secret";

/** Stands for the settings with which the container of a Compose service behaves as in Docker. */
const CONTAINER = "Docker-like container";

/** The values of the key `init` in a Compose file. */
const INITS: Readonly<Record<Init, string>> = { follows: "default", stays: "true", none: "false" };

/** The value of one of our labels. */
export function labelOf(info: Partial<TaskInfo> | undefined, name: string): string | undefined {
  return info?.labels?.labels.find(({ key }) => key === `${LABEL_PREFIX}${name}`)?.value;
}

/** The image of a definition; empty if it has none. */
export function imageOf(info: Partial<TaskInfo> | undefined): string {
  return info?.container?.mesos?.image.docker.name ?? "";
}

/** The properties of a service or a job. What the launcher adds to a definition is left out. */
export function settingsOf(info: Partial<TaskInfo>): Settings {
  const { name, container, kill_policy: kill, labels, command } = info;
  const grace = (kill as { grace_period?: { nanoseconds: number } } | undefined)?.grace_period;
  const variables = command?.environment?.variables ?? [];
  return settings([
    ["image", "name", imageOf(info)],
    ...(container?.volumes ?? []).map((mount) => member(mountText(mount))),
    ...sizes(info),
    ...program(info),
    ...variables.flatMap(variableEntries),
    ...containerEntries(info.container_spec ?? {}),
    ...healthCheck(info),
    ["killGraceSec", "number", grace && grace.nanoseconds / 1e9],
    ["localHostName", "name", container?.hostname === name ? undefined : container?.hostname],
    ...(labels?.labels ?? []).flatMap(({ key, value }) => labelEntries(key, value)),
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

function member(name: string): Entry {
  return [name, "member", ""];
}

function mountText({ host_path: folder, sub_path: subPath, container_path: path, mode }: Mount): string {
  const volume = [folder?.split("/").at(-2), subPath].filter(Boolean).join("/");
  return `volume ${volume} at ${path}${mode === "RO" ? " (read-only)" : ""}`;
}

function sizes({ resources = [], limits, discovery }: Partial<TaskInfo>): Entry[] {
  const { ports } = (discovery ?? {}) as { ports?: { ports?: { number: number; protocol: string }[] } };
  const listens = ports?.ports?.map(({ number, protocol }) => `${number}${protocol === "udp" ? "/udp" : ""}`);
  return [
    ...resources.flatMap((resource): Entry[] => {
      const { name } = resource;
      if (name === "spread") return [member(name)];
      if (name.startsWith("group-")) return [["agentGroup", "name", name.slice("group-".length)]];
      if (resource.type === "RANGES")
        return [["hostPorts", "number", resource.ranges.range.map(({ begin }) => begin).join(" ")]];
      if (name !== "cpus" && name !== "mem") return [];
      return [[name === "mem" ? "memoryMiB" : name, "number", resource.scalar.value]];
    }),
    ["memoryLimitMiB", "number", limits?.mem.value],
    ["ports", "number", listens?.join(" ") || undefined],
  ];
}

function program({ command }: Partial<TaskInfo>): Entry[] {
  if (command?.shell) return [["shellCommand", "text", command.value]];
  return [[command?.value === undefined ? "args" : "command", "text", command?.arguments?.join(" ")]];
}

function variableEntries({ name, value, type, secret }: Variable): Entry[] {
  const stored = secret?.type === "REFERENCE" ? JSON.stringify(secret.reference) : "";
  // It has the content of a file.
  if (name.startsWith("file "))
    return [[`files (number ${name.slice("file ".length)})`, "hidden", value ?? stored]];
  if (type === "SECRET") return [[`secrets.${name}`, "hidden", stored]];
  return [[`environment.${name}`, "text", value]];
}

/** It leaves out what follows from other properties. */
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

/** The fields of Mesos' `HealthCheck`, by the options that set them. */
const CHECK_OPTIONS = {
  intervalSec: "interval_seconds",
  timeoutSec: "timeout_seconds",
  graceSec: "grace_period_seconds",
  consecutiveFailures: "consecutive_failures",
} as const;

interface HealthCheck extends Partial<Record<(typeof CHECK_OPTIONS)[keyof typeof CHECK_OPTIONS], number>> {
  readonly http?: { readonly port: number; readonly path: string };
  readonly tcp?: { readonly port: number };
  readonly command?: { readonly value: string; readonly arguments?: readonly string[] };
}

function healthCheck({ health_check: given }: Partial<TaskInfo>): Entry[] {
  if (given === undefined) return [];
  const check = given as HealthCheck;
  const { http, tcp, command } = check;
  // The first two words are the agent's own.
  const words = command?.arguments?.slice(2).join(" ") ?? command?.value;
  const question = http
    ? `http ${http.port} ${http.path}`
    : tcp
      ? `tcp ${tcp.port}`
      : words || "of the image";
  return [
    ["healthCheck", command ? "text" : "name", question],
    ...Object.entries(CHECK_OPTIONS).map(([name, field]): Entry => [
      `healthCheck: ${name}`,
      "number",
      check[field] === ENDLESS_FAILURES ? "unlimited" : check[field],
    ]),
  ];
}

function labelEntries(key: string, value: string): Entry[] {
  if (!key.startsWith(LABEL_PREFIX)) return [[`labels.${key}`, "text", value]];
  if (key.startsWith(FOLLOWS_PREFIX))
    return [[`${key.slice(FOLLOWS_PREFIX.length)} (restartWith)`, "hidden", value]];
  const words = value.split(" ");
  const rest = (from: number) => words.slice(from).join(" ") || undefined;
  switch (key.slice(LABEL_PREFIX.length)) {
    case "update":
      return [["updateStrategy", "name", value]];
    case "restart":
      return [
        [
          "restart policy",
          "name",
          value === "unlimited" ? "without a limit" : `with at most ${value} retries`,
        ],
      ];
    case "retries":
      return [["healthCheck: failures until unhealthy", "number", value]];
    case "secrets": {
      const [given, hash] = value.split(VALUES_MARK);
      return [
        ["secretsVersion", "hidden", hash === undefined ? given : given || undefined],
        [SECRET_VALUES, "hidden", hash],
      ];
    }
    case "uploads":
      return [["uploaded files", "hidden", value]];
    case "concurrent":
      return [member("allowConcurrentWriters")];
    case "names":
      return [
        ["application", "name", words[0]],
        ["aliases", "name", ownAliases(words.slice(1))],
      ];
    case "routes":
      return [
        ["routed ports", "number", rest(1)],
        ["routed ports: drainSec", "number", words[0]],
      ];
    case "job":
      return [
        ...["tries", "timeLimitSec", "startTimeoutSec", "timeZone"].map((name, at): Entry => [
          name,
          "name",
          words[at],
        ]),
        ["schedule", "name", rest(4)],
      ];
    default:
      return [];
  }
}

function ownAliases(aliases: readonly string[]): string | undefined {
  return aliases.filter((alias) => !alias.startsWith(REPLICAS_PREFIX)).join(" ") || undefined;
}
