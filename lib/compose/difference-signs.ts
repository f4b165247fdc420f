/** Finds the deliberate differences from Docker that affect a file. It cannot see the programs inside an image. */
import { type Difference, type DifferenceId, DIFFERENCES } from "./differences";
import { ComposeMount } from "./planning/compose-service-options";
import { dockerfileText, readableText } from "./planning/images";
import type { PlannedService } from "./planning/plan";
import { find } from "./reading/tree";

/** A difference, and the names of the services that it affects. */
export interface FoundDifference extends Difference {
  readonly id: DifferenceId;
  readonly services: readonly string[];
}

/** A service as a new project would run it. */
export interface RunningService extends PlannedService {
  readonly hasRoute: boolean;
  readonly hasClosedPort: boolean;
  readonly startsFirst: boolean;
}

const SIGNS: Readonly<
  Record<DifferenceId, (service: RunningService, all: readonly RunningService[]) => boolean>
> = {
  "no-new-privileges": (one) => /\b(?:sudo|sudoers|doas|setcap|crontab)\b/.test(scriptsOf(one)),
  "no-raw-packets": (one) =>
    /NET_RAW|MKNOD/i.test(`${one.service.keys.cap_add}`) ||
    /(?:^|[;&|(]|\b(?:until|while|if|do|exec|CMD|CMD-SHELL)| -c) ?ping\s|\b(?:arping|tcpdump|mknod)\s/m.test(
      scriptsOf(one),
    ),
  "closed-ports": ({ hasClosedPort }) => hasClosedPort,
  "router-is-peer": ({ hasRoute }) => hasRoute,
  "overlapping-updates": ({ startsFirst, hasRoute }) => startsFirst && hasRoute,
  "translated-addresses": ({ service }, all) =>
    service.variables
      .flatMap(([name, value]) =>
        /trusted.?prox|(?:allow|white).{0,6}ips?$|real.?ip/i.test(name) ? value.split(/[^\w.-]/) : [],
      )
      .some((word) => all.some(({ properties }) => properties.aliases?.includes(word))),
  "init-process": (one) =>
    find(one.service.tree, "init") === undefined && /\bexec (?:\/sbin)?\/init\b/.test(scriptsOf(one)),
  "swarm-keys": ({ service: { tree } }) =>
    [["labels"], ["update_config", "order"], ["resources", "reservations", "cpus"]].some((path) =>
      find(tree, "deploy", ...path),
    ),
  "fresh-container": ({ isJob, service }) => !isJob && !service.keys.read_only,
  "always-restarts": ({ isJob, service: { keys } }) =>
    !isJob && !keys.restart && !keys.deploy?.restart_policy,
  "stays-completed": ({ isJob, service: { keys } }) => isJob || /^(?:no|on-failure)/.test(`${keys.restart}`),
  "mesos-additions": ({ service: { keys } }) =>
    /ALL|NET_BIND/i.test(`${keys.cap_drop}`) && !/NET_BIND/i.test(`${keys.cap_add}`),
  "waits-for-health": ({ properties }) => properties.healthCheck !== undefined,
  "image-healthcheck": (one) =>
    !one.isJob &&
    !one.service.keys.healthcheck &&
    !one.properties.healthCheck &&
    /^HEALTHCHECK (?!NONE)/im.test(scriptsOf(one)),
  "copied-mounts": ({ mounts, files }) =>
    files.length > 0 ||
    mounts.some(({ kind, upload }) => kind === ComposeMount.FILES || upload?.files.length),
  "memory-limit": ({ service: { keys } }) => !(keys.mem_limit ?? keys.deploy?.resources?.limits?.memory),
  "resets-always-work": ({ service }) => service.isReadWith("resets-always-work"),
  "last-entry-wins": ({ service }) => service.isReadWith("last-entry-wins"),
  "missing-values": ({ service }) => service.isReadWith("missing-values"),
  "command-defaults": ({ service }) => service.keys.depends_on !== undefined,
  "pinned-tags": ({ service: { keys, tree } }) =>
    !keys.build && /^(?:always|daily|weekly|every_|refresh)/.test(String(find(tree, "pull_policy")?.value)),
};

/** The differences that affect any of these services, in the order of the table. */
export function differencesIn(all: readonly RunningService[]): FoundDifference[] {
  return (Object.keys(DIFFERENCES) as DifferenceId[]).flatMap((id) => {
    const services = all.filter((one) => SIGNS[id](one, all)).map(({ service }) => service.name);
    return services.length > 0 ? [{ id, ...DIFFERENCES[id], services }] : [];
  });
}

/** The commands of a service, its Dockerfile, and the shell scripts that it mounts read-only. */
function scriptsOf({ service, mounts }: PlannedService): string {
  const { entrypoint, command, healthcheck, build } = service.keys;
  const mounted = mounts.filter(({ kind, source }) => kind === ComposeMount.FILES && source.endsWith(".sh"));
  return [
    ...[entrypoint, command, healthcheck?.test].map((words) => words?.join(" ")),
    build && dockerfileText(service),
    ...mounted.map(({ source }) => readableText([source])),
  ]
    .join("\n")
    .replace(/^[ \t]*(?:#.*)?/gm, "");
}
