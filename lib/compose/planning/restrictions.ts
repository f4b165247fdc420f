/** The keys that tighten a service beyond its rights and its memory. Each is enforced or refused. */
import type { ContainerSpec } from "../../contracts/container-spec";
import { Protection } from "../../task/properties/protection-options";
import type { Project } from "../reading/model";
import { STORED_OUTPUT } from "../reading/service-keys";
import { own } from "../reading/tree";
import { networksOf } from "./network";
import type { ComposeService } from "./service";

/** The kernel's least quota is 1 ms in each period of 100 ms. */
const LEAST_CPUS = 0.01;
const DEFAULT_PERIOD_MICROSECONDS = 100_000;

/** Settings of the kernel, as `NAME=VALUE`, that refuse packets or take a right away. */
const STRICT_SYSCTL =
  /\.(?:(?:ip_unprivileged_port_start|rp_filter|icmp_echo_ignore_\w+|arp_ignore)=(?!0$)|(?:accept|send|secure)_(?:redirects|source_route)=0$|ping_group_range=(?!0 ))/;

/** Options of Docker's bridges, as `NAME=VALUE`, that drop connections or keep ports private. */
const STRICT_BRIDGE =
  /\.(?:enable_(?:icc|ip_masquerade)=(?:f|0)|host_binding_ipv4=(?!0\.0\.0\.0$)|gateway_mode_ipv4=(?:isolated|routed)|inhibit_ipv4=(?:t|1))/i;

/** The limits on the CPUs and the processes of a service. Of several keys, the lowest counts. */
export function limitsOf({ keys }: ComposeService): ContainerSpec {
  const { limits } = keys.deploy?.resources ?? {};
  const quota = (keys.cpu_quota ?? 0) / (keys.cpu_period || DEFAULT_PERIOD_MICROSECONDS);
  const [cpus, processes] = [lowest(keys.cpus, limits?.cpus, quota), lowest(keys.pids_limit, limits?.pids)];
  return {
    ...(cpus && { cpuLimit: Number(Math.max(cpus, LEAST_CPUS).toFixed(3)) }),
    ...(processes && { processLimit: Math.ceil(processes) }),
  };
}

/** Whether the output of a service is stored. Docker stores a copy with every other driver too. */
export function outputOf(service: ComposeService): ContainerSpec {
  const { logging } = service.keys;
  if (logging?.driver === "none") return { dropsOutput: true };
  if (linesOf(logging).length > 0) service.report("no effect", ["logging"], STORED_OUTPUT);
  return {};
}

/** For Compose, 0 and -1 mean that there is no limit. No machine reaches one of ten million. */
function lowest(...limits: (number | undefined)[]): number | undefined {
  const least = Math.min(...limits.map((limit = 0) => (limit > 0 ? limit : Infinity)));
  return least < 1e7 ? least : undefined;
}

/**
 * Marks the services that must stay inside the cluster, and refuses what cannot be enforced.
 *
 * @param isProtected whether the application has `Protection.ENFORCE`
 */
export function withRestrictions<Planned extends { readonly service: ComposeService }>(
  services: readonly Planned[],
  project: Project,
  isProtected: boolean,
): (Planned & { isOffline: boolean })[] {
  for (const { service } of services) refuseRestrictions(service, project);
  return services.map((one) => ({ ...one, isOffline: isOffline(one.service, project, isProtected) }));
}

/** Whether all networks of a service are `internal`. It refuses one that would not get the rules for that. */
function isOffline(service: ComposeService, project: Project, isProtected: boolean): boolean {
  const { ignoreKeys = [], protection } = service.options;
  const isInternal = (name: string) => own(project.networks, name)?.internal;
  if (service.keys.network_mode || ignoreKeys.includes("networks.internal")) return false;
  if (!networksOf(service).every(isInternal)) return false;
  if (protection === undefined ? isProtected : protection === Protection.ENFORCE) return true;
  service.refuse(
    ["networks", "internal"],
    "only a protected service can be kept from the internet; give it protection: Protection.ENFORCE",
  );
  return false;
}

/** Refuses the values that would tighten a service under Docker, and cannot here. Other values of these keys are harmless. */
function refuseRestrictions(service: ComposeService, project: Project): void {
  const { sysctls, blkio_config, ipc, userns_mode, build, dns, logging } = service.keys;
  const bridgeOptions = networksOf(service).flatMap((name) =>
    linesOf(own(project.networks, name)?.driver_opts),
  );
  const isStrict = {
    sysctls: linesOf(sysctls).some((line) => STRICT_SYSCTL.test(line)),
    blkio_config: linesOf(blkio_config).some((line) => line.startsWith("device_")),
    ipc: ipc === "none",
    userns_mode: /^(?:auto|nomap|private)/.test(String(userns_mode)),
    // No name server has this address.
    dns: String(dns) === "0.0.0.0",
    "logging.options":
      logging?.driver !== "none" && linesOf(logging?.options).includes("cache-disabled=true"),
    "build.network": build?.network === "none",
    "networks.driver_opts": bridgeOptions.some((line) => STRICT_BRIDGE.test(line)),
  };
  for (const [key, strict] of Object.entries(isStrict))
    if (strict)
      service.refuse(
        key.split("."),
        "it has a restriction that cannot be enforced here; remove that to run without it",
      );
}

/** A list or a mapping as texts like `NAME=VALUE`. */
function linesOf(settings: unknown): string[] {
  if (Array.isArray(settings)) return settings.map(String);
  return Object.entries(settings ?? {}).map(([name, value]) => `${name}=${String(value)}`);
}
