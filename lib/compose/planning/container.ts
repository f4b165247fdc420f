/** The container of a service: its process 1, its rights, and the names of its replicas. */
import { CONTAINER } from "../../task/properties/task-rules";
import type { Init } from "../../contracts/container-spec";
import { REPLICAS_PREFIX } from "../../contracts/container-format";
import { MOST_ALIASES } from "../../task/properties/name-checks";
import type { ReadProject } from "../reading/project";
import { NAME_VARIABLE } from "../reading/project-name";
import { capabilitiesOf, reportCapabilities } from "./capabilities";
import { limitsOf, outputOf } from "./restrictions";
import { type ComposeService, defined, type Properties } from "./service";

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
  const { read_only, platform, ipc, security_opt = [] } = service.keys;
  reportCapabilities(service);
  reportSecurityOptions(service);
  if (ipc === "host")
    service.report(
      "decided",
      ["ipc"],
      "it shares no memory with its agent; without shm_size, only its memory limits /dev/shm",
    );
  if (/^(?:service|container):/.test(String(ipc)))
    service.refuse(
      ["ipc"],
      "tasks cannot share memory; run both programs in one service, or remove it if they need none",
    );
  if (platform && !/^(?:linux\/)?(?:amd64|x86_64)(?:\/v\d)?$|^linux$/.test(platform))
    service.refuse(["platform"], "agents are linux/amd64; remove it");
  const { capabilities, added } = capabilitiesOf(service);
  const seccomp = security_opt.some((option) => NO_FILTER.test(option)) ? false : undefined;
  const properties = defined({ ...given, readOnlyRoot: read_only || undefined, capabilities, seccomp });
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

function reportSecurityOptions(service: ComposeService): void {
  service.keys.security_opt?.forEach((option, index) => {
    const path = ["security_opt", index];
    const isSeccomp = /^seccomp[:=]/.test(option);
    const fix = isSeccomp ? "get the default filter, or write seccomp=unconfined for none" : "run without it";
    if (PROFILE.test(option))
      service.refuse(path, `a profile or label cannot be enforced here; remove it to ${fix}`);
    else if (/^no-new-privileges[:=]false$/.test(option))
      service.warn(
        path,
        "a task never gains privileges, so sudo fails; start as root, and change the user with gosu",
      );
    else if (/^(?:apparmor|label)[:=]/.test(option))
      service.report("no effect", path, "tasks have no profiles for AppArmor or SELinux");
    else if (!isSeccomp && !/^no-new-privileges(?:[:=]true)?$/.test(option))
      service.warn(
        path,
        "is ignored, so a program that needs this right fails; remove it, or run this service elsewhere",
      );
  });
}
