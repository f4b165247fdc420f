/** The container of a service: its process 1, its rights, and the names of its replicas. */
import { CONTAINER } from "../../task/properties/task-rules";
import type { Init } from "../../contracts/container-spec";
import { REPLICAS_PREFIX } from "../../contracts/container-format";
import { capabilityName, DEFAULT_CAPABILITIES } from "../../task/properties/limit-checks";
import { MOST_ALIASES } from "../../task/properties/name-checks";
import type { ReadProject } from "../reading/project";
import { NAME_VARIABLE } from "../reading/project-name";
import { limitsOf, outputOf } from "./restrictions";
import { type ComposeService, defined, type Properties } from "./service";

/** Docker's default capabilities that services have beyond those of a task. `NET_RAW` would bypass protection, and `MKNOD` would reach the disks. */
const ADDED = ["AUDIT_WRITE", "SETFCAP"];

/** Capabilities without which most programs go on. */
const DISPENSABLE = [
  ...["NET_RAW", "MKNOD", "IPC_LOCK"],
  ...["SYS_NICE", "SYS_RESOURCE", "SYS_PTRACE", "DAC_READ_SEARCH"],
];

const NO_FILTER = /^seccomp[:=]unconfined$/;

/** The options of `security_opt` that name a profile or a label of the user's. */
const PROFILE =
  /^(?:seccomp[:=](?!unconfined$|builtin$)|apparmor[:=](?!unconfined$|docker-default$)|label[:=](?!disable$))/;

/** The start of the names of containers. The folder's name counts only if the file uses it, so that another checkout restarts nothing. */
export function containerPrefixOf(
  read: ReadProject,
  services: readonly ComposeService[],
  applicationName: string,
): string {
  const project = read.lookup(NAME_VARIABLE) ?? applicationName;
  const text = JSON.stringify(services.map(({ keys }) => keys));
  return (
    read.name ??
    (services.some(({ name }) => text.includes(`${project}-${name}-`)) ? project : applicationName)
  );
}

/**
 * Adds those of the container to the properties of a service, and reports what a task cannot get.
 *
 * @param project from `containerPrefixOf`
 */
export function withContainer(service: ComposeService, project: string, given: Properties): Properties {
  const { read_only, platform, security_opt = [] } = service.keys;
  reportCapabilities(service);
  reportSecurityOptions(service);
  if (platform && !/^(?:linux\/)?(?:amd64|x86_64)(?:\/v\d)?$|^linux$/.test(platform))
    service.refuse(["platform"], "agents are linux/amd64; remove it");
  // Under Docker, ports below 1024 need no capability.
  const retained = DEFAULT_CAPABILITIES.filter(
    (name) => name === "NET_BIND_SERVICE" || retainsCapability(service, name),
  );
  const capabilities = retained.length < DEFAULT_CAPABILITIES.length ? retained : undefined;
  const seccomp = security_opt.some((option) => NO_FILTER.test(option)) ? false : undefined;
  const properties = defined({ ...given, readOnlyRoot: read_only || undefined, capabilities, seccomp });
  const added = ADDED.filter((name) => retainsCapability(service, name));
  const container = {
    init: initOf(service),
    ...limitsOf(service),
    ...outputOf(service),
    ...(added.length > 0 && { addedCapabilities: added }),
  };
  return {
    ...properties,
    [CONTAINER]: container,
    aliases: withReplicaNames(service, project, given.aliases),
  };
}

function retainsCapability({ keys: { cap_add = [], cap_drop = [] } }: ComposeService, name: string): boolean {
  const dropped = cap_drop.map(capabilityName);
  return cap_add.map(capabilityName).includes(name) || !(dropped.includes(name) || dropped.includes("ALL"));
}

function initOf({ keys: { init, healthcheck } }: ComposeService): Init {
  if (init !== undefined) return init ? "stays" : "none";
  // Such a check expects the program there.
  return healthcheck?.test?.some((word) => /\/proc\/1\/(?!fd\/[12]|environ)/.test(word)) ? "none" : "follows";
}

function withReplicaNames(
  { name, taskName }: ComposeService,
  project: string,
  aliases: string[] = [],
): string[] {
  if (aliases.length >= MOST_ALIASES) return aliases;
  const usual = `${project}-${name}`.toLowerCase();
  const isValid = usual.length < 60 && usual.split(".").every((label) => /^\w[\w-]*$/.test(label));
  return [...aliases, REPLICAS_PREFIX + (isValid && !usual.endsWith(".localhost") ? usual : taskName)];
}

function reportCapabilities(service: ComposeService): void {
  service.keys.cap_add?.map(capabilityName).forEach((name, index) => {
    if (DEFAULT_CAPABILITIES.includes(name) || ADDED.includes(name)) return;
    const path = ["cap_add", index];
    if (DISPENSABLE.includes(name))
      service.warn(path, `a task does not get ${name}; most programs run without it`);
    else service.refuse(path, `a task cannot get ${name}; remove it, or run this service elsewhere`);
  });
}

function reportSecurityOptions(service: ComposeService): void {
  service.keys.security_opt?.forEach((option, index) => {
    const path = ["security_opt", index];
    const isSeccomp = /^seccomp[:=]/.test(option);
    const fix = isSeccomp ? "get the default filter, or write seccomp=unconfined for none" : "run without it";
    if (PROFILE.test(option))
      service.refuse(path, `a profile or label cannot be enforced here; remove it to ${fix}`);
    else if (!isSeccomp && !/^no-new-privileges(?:[:=]true)?$/.test(option))
      service.warn(
        path,
        "has no effect: tasks have no profiles for AppArmor or SELinux, and never gain privileges",
      );
  });
}
