/** Lists the settings of a spec by the names that a plan gives them. */
import { isObject } from "../../../lib/contracts/attempt";
import {
  type ContainerSpec,
  type Init,
  type MountStep,
  tmpfsOptions,
  UNLIMITED,
} from "../../../lib/contracts/container-spec";
import type { Routes } from "../../../lib/contracts/declaration-format";
import { REPLICAS_PREFIX } from "../../../lib/contracts/container-format";
import { FILE_PREFIX, IMAGE_VOLUMES_PATH } from "../../../lib/contracts/definition-format";
import {
  type CheckSpec,
  concurrentResources,
  type RestartLimit,
  type TaskVersion,
  type VolumeSpec,
} from "../../../lib/contracts/task-spec";
import { HIDDEN, type HiddenTexts } from "../../../lib/contracts/spec-record";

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

/** Stands for the texts that the state hides. They share one hash too. */
export const HIDDEN_TEXTS = "a variable, a label, a command or a check";

/** Stands for the settings with which the container of a Compose service behaves as in Docker. */
const CONTAINER = "Docker-like container";

/** The values of the key `init` in a Compose file. */
const INITS: Readonly<Record<Init, string>> = { follows: "default", stays: "true", none: "false" };

/** The settings whose change restarts a task. A field that is not named here appears under its own name. */
export function settingsOf({ textsHash, ...spec }: TaskVersion & HiddenTexts): Settings {
  const { image, volumes = [], shellCommand, command, args, environment, secrets, ...second } = spec;
  const { secretsVersion, secretsHash, terraformSecretsHash, labels, uploads, follows, ...third } = second;
  const { served, aliases, healthCheck, restart, job, container = {}, ...others } = third;
  const published = served && [
    ...served.tcp.map((port) => `${port}/tcp`),
    ...served.udp.map((port) => `${port}/udp`),
  ];
  return settings([
    ["image", "name", image],
    ...volumes.map((volume) => member(volumeText(volume))),
    member("allowConcurrentWriters", concurrentResources(spec).length > 0),
    ...fieldEntries({
      ...others,
      name: undefined,
      aliases: aliases?.filter((alias) => !alias.startsWith(REPLICAS_PREFIX)),
      ...job,
    }),
    ["shellCommand", "text", shellCommand],
    ["command", "text", command?.join(" ")],
    ["args", "text", args?.join(" ")],
    ...each(environment, (key, value) => fileEntry(key, value) ?? [`environment.${key}`, "text", value]),
    ...each(secrets, (key, source) => {
      const value = Object.values(source).join(" ");
      return fileEntry(key, value) ?? [`secrets.${key}`, "hidden", value];
    }),
    ...containerEntries(container),
    ...(healthCheck ? checkEntries(healthCheck) : []),
    ...each(labels, (key, value) => [`labels.${key}`, "text", value]),
    ["restart policy", "name", restart === undefined ? undefined : restartText(restart)],
    ["uploaded files", "hidden", uploads],
    ...each(follows, (key, hash) => [`${key} (restartWith)`, "hidden", hash]),
    ["secretsVersion", "hidden", secretsVersion],
    [HIDDEN_TEXTS, "hidden", textsHash],
    [SECRET_VALUES, "hidden", [secretsHash, terraformSecretsHash].join("") || undefined],
    ["routed ports", "number", served && [served.http, published].flat().join(" ")],
    ["routed ports: drainSec", "number", served?.drainSec],
  ]);
}

function each<Value>(
  record: Readonly<Record<string, Value>> = {},
  entry: (key: string, value: Value) => Entry,
): Entry[] {
  return Object.entries(record).map(([key, value]) => entry(key, value));
}

/** The entries of fields that hold no free text. Those of an object get its name in front. */
function fieldEntries(fields: object, prefix = ""): Entry[] {
  return Object.entries(fields).flatMap(([key, value]: [string, unknown]): Entry[] => {
    const name = `${prefix}${key}`;
    if (typeof value === "boolean") return [member(name, value)];
    if (typeof value === "number") return [[name, "number", value === UNLIMITED ? "unlimited" : value]];
    if (Array.isArray(value)) return [[name, "name", value.join(" ") || undefined]];
    return isObject(value) ? fieldEntries(value, `${name}.`) : [[name, "name", value as string | undefined]];
  });
}

/** The properties of routes and published ports. */
export function routeSettings({ routes = [], ports = [] }: Routes): Settings {
  return settings([
    ...routes.flatMap((route, index): Entry[] => {
      const path = route.path === HIDDEN ? ` (route ${index + 1})` : route.path;
      const title = `${route.host ?? "*"}${path ?? ""}`;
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
  if (path === IMAGE_VOLUMES_PATH) return `volume ${volume} for its image's VOLUME`;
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

/** It leaves out what follows from other properties. */
function containerEntries(spec: ContainerSpec): Entry[] {
  const { healthCheck, init, identity, archive, mounts = [], ...others } = spec;
  return [
    member(CONTAINER, init !== undefined),
    [`${CONTAINER}: init`, "name", init && INITS[init]],
    [`${CONTAINER}: name`, "name", identity?.containerName],
    member("the image's HEALTHCHECK for updates", healthCheck === "watch"),
    ...fieldEntries({ ...others, argumentCount: undefined }),
    ["files", "hidden", archive],
    ...mounts.flatMap(mountEntries),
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
