/** Lists the settings of a spec by the names that a plan gives them. */
import { isObject } from "../../../lib/contracts/attempt";
import {
  type ContainerSpec,
  type Init,
  type ContainerMount,
  tmpfsOptions,
  UNLIMITED,
} from "../../../lib/contracts/container-spec";
import type { Routes } from "../../../machines/protocol/declaration-format";
import { REPLICAS_PREFIX } from "../../../lib/contracts/container-format";
import { FILE_PREFIX, IMAGE_VOLUMES_PATH, ARGUMENT_PREFIX } from "../../../lib/contracts/definition-format";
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

/** The facts about a setting that decide how a plan words its change. */
interface Traits {
  /** Its own name, if it is a part of something, such as `cidrs` of a route. */
  readonly part?: string;
  /** The names of the hashes that cover it. */
  readonly hashes?: readonly string[];
  /** Whether it may hold a secret that the masters keep apart. */
  readonly isSecret?: boolean;
  /** Whether its name cannot come from a Terraform value, as the host name of a route can. */
  readonly hasLiteralName?: boolean;
}

export interface Setting extends Traits {
  /** Of the property, or of the whole of which it is a part. */
  readonly name: string;
  readonly kind: Kind;
  readonly value: string;
}

/** By their names, with their parts after a colon. */
export type Settings = ReadonlyMap<string, Setting>;

/** A property without a value is left out. */
type Entry = readonly [name: string, kind: Kind, value: string | number | undefined, traits?: Traits];

/** Stands for the values of a task's secrets, and of the variables of a Compose service. They share one hash, so only their fingerprints show which has changed. */
export const SECRET_VALUES = "the value of a variable or a secret";

/** Stands for the texts that the state hides. They share one hash too. */
export const HIDDEN_TEXTS = "a variable, a label, a command or a check";

const TEXT: Traits = { hashes: [HIDDEN_TEXTS] };
const NAMED_TEXT: Traits = { ...TEXT, hasLiteralName: true };
const SECRET: Traits = { hashes: [SECRET_VALUES], isSecret: true, hasLiteralName: true };

/** Stands for the settings with which the container of a Compose service behaves as in Docker. */
const CONTAINER = "Docker-like container";

/** The values of the key `init` in a Compose file. */
const INITS: Readonly<Record<Init, string>> = { follows: "default", stays: "true", none: "false" };

/** The settings whose change restarts a task. A field that is not named here appears under its own name. */
export function settingsOf({ textsHash, ...spec }: TaskVersion & HiddenTexts): Settings {
  const { image, volumes = [], shellCommand, command, args, environment, secrets, ...second } = spec;
  const { secretsVersion, secretsHash, terraformSecretsHash, labels, uploads, follows, ...third } = second;
  const { served, aliases, healthCheck, restart, job, container = {}, ...others } = third;
  const uses = served && [
    ...served.http.map((port) => `routing to its port ${port}`),
    ...served.tcp.map((port) => `publishing of its port tcp ${port}`),
    ...served.udp.map((port) => `publishing of its port udp ${port}`),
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
    ["shellCommand", "text", shellCommand, TEXT],
    ["command", "text", command?.join(" "), TEXT],
    ["args", "text", args?.join(" "), TEXT],
    ...each(
      environment,
      (key, value) => fileEntry(key, value) ?? [`environment.${key}`, "text", value, NAMED_TEXT],
    ),
    ...each(secrets, (key, source) => {
      const value = Object.values(source).join(" ");
      return fileEntry(key, value) ?? [secretName(key), "hidden", value, SECRET];
    }),
    ...containerEntries(container),
    ...(healthCheck ? checkEntries(healthCheck) : []),
    ...each(labels, (key, value) => [`labels.${key}`, "text", value, NAMED_TEXT]),
    ["restart policy", "name", restart === undefined ? undefined : restartText(restart)],
    ["uploaded files", "hidden", uploads],
    ...each(follows, (key, hash) => [`${key} (restartWith)`, "hidden", hash]),
    ["secretsVersion", "hidden", secretsVersion, { hashes: [SECRET_VALUES, HIDDEN_TEXTS] }],
    [HIDDEN_TEXTS, "hidden", textsHash],
    [SECRET_VALUES, "hidden", [secretsHash, terraformSecretsHash].join("") || undefined],
    // Only a task with such ports has drainSec.
    ...(uses ?? []).map((use): Entry => [use, "member", "", { hashes: ["drainSec"] }]),
    ["drainSec", "number", served?.drainSec],
  ]);
}

/** The name of a secret in a plan. Some hold a file or an argument. */
export function secretName(key: string): string {
  if (key.startsWith(ARGUMENT_PREFIX)) return `secret argument ${key.slice(ARGUMENT_PREFIX.length)}`;
  return fileEntry(key, "")?.[0] ?? `secrets.${key}`;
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
      const path = route.path?.startsWith(HIDDEN) ? ` (route ${index + 1})` : route.path;
      const title = `${route.host ?? "*"}${path ?? ""}`;
      const limits = route.rateLimits
        ?.map(
          (one) =>
            `${one.requests}${one.methods ? ` ${one.methods.join("/")}` : ""} in ${one.periodSec} s${one.path ? ` at ${one.path}` : ""}`,
        )
        .join(" and ");
      return [
        member(title),
        [title, "number", route.port, { part: "port" }],
        [title, "name", route.protocol, { part: "protocol" }],
        [title, "name", route.pathMatch, { part: "pathMatch" }],
        [title, "name", route.taskPath, { part: "taskPath" }],
        [title, "name", route.redirectTo, { part: "redirectTo" }],
        [title, "name", route.cidrs?.join(" "), { part: "cidrs" }],
        [title, "name", route.certificate, { part: "certificate" }],
        [title, "name", limits, { part: "rateLimits" }],
        [title, "number", route.responseTimeoutSec, { part: "responseTimeoutSec" }],
        [title, "name", route.requestLog === false ? "off" : undefined, { part: "requestLog" }],
        [title, "name", route.environments?.join(" "), { part: "404 for the hosts of" }],
        member(title, route.hasPassword ?? route.user !== undefined, "password"),
      ];
    }),
    ...ports.flatMap(({ protocol, port, taskPort, cidrs, keepClientAddress }): Entry[] => [
      member(`${protocol} ${port}`),
      [`${protocol} ${port}`, "name", cidrs.join(" "), { part: "cidrs" }],
      [`${protocol} ${port}`, "number", taskPort === port ? undefined : taskPort, { part: "taskPort" }],
      member(`${protocol} ${port}`, keepClientAddress === true, "keepClientAddress"),
    ]),
  ]);
}

function settings(entries: readonly Entry[]): Settings {
  return new Map(
    entries.flatMap(([name, kind, value, traits]) => {
      const key = traits?.part === undefined ? name : `${name}: ${traits.part}`;
      return value === undefined ? [] : [[key, { ...traits, name, kind, value: `${value}` }]];
    }),
  );
}

function member(name: string, isPresent = true, part?: string): Entry {
  return [name, "member", isPresent ? "" : undefined, { part }];
}

function volumeText({ folder, subPath, path, isReadOnly }: VolumeSpec): string {
  const volume = [folder.split("/").at(-1), subPath].filter(Boolean).join("/");
  if (path === IMAGE_VOLUMES_PATH) return `volume ${volume} for its image's VOLUME`;
  return `volume ${volume} at ${path}${isReadOnly ? " (read-only)" : ""}`;
}

/** The entry of a variable or a secret that has the content of a file. */
function fileEntry(name: string, value: string): Entry | undefined {
  return name.startsWith(FILE_PREFIX)
    ? [`files (number ${name.slice(FILE_PREFIX.length)})`, "hidden", value, { isSecret: true }]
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
    [CONTAINER, "name", init && INITS[init], { part: "init" }],
    [CONTAINER, "name", identity?.containerName, { part: "name" }],
    member("the image's HEALTHCHECK for updates", healthCheck === "watch"),
    ...fieldEntries({ ...others, argumentCount: undefined }),
    ["files", "hidden", archive],
    ...mounts.flatMap(mountEntries),
  ];
}

function mountEntries(mount: ContainerMount): Entry[] {
  if (mount.kind === "volume") return [];
  if (mount.kind !== "tmpfs")
    return [member(`${mount.kind} ${mount.path}${mount.owner ? ` (${mount.owner})` : ""}`)];
  return [member(`tmpfs ${mount.path} (${tmpfsOptions(mount).join()})`)];
}

function checkEntries(check: CheckSpec): Entry[] {
  return [
    ["healthCheck", "port" in check ? "name" : "text", questionText(check), TEXT],
    ["healthCheck", "number", check.intervalSec, { part: "intervalSec" }],
    ["healthCheck", "number", check.timeoutSec, { part: "timeoutSec" }],
    ["healthCheck", "number", check.graceSec, { part: "graceSec" }],
    ["healthCheck", "number", check.consecutiveFailures ?? "unlimited", { part: "consecutiveFailures" }],
    ["healthCheck", "number", check.unhealthyAfter, { part: "failures until unhealthy" }],
  ];
}

function questionText(check: CheckSpec): string {
  if (check.kind === "http") return `http ${check.port} ${check.path}`;
  if (check.kind === "tcp") return `tcp ${check.port}`;
  if (check.kind === "image") return "of the image";
  return check.kind === "shell" ? check.command : check.words.join(" ");
}
