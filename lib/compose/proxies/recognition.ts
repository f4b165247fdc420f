/** Finds the proxies that read Docker's socket, and the services that only help them. */
import { sharesNetwork } from "../planning/network";
import type { ComposeService } from "../planning/service";
import { own } from "../reading/tree";
import { imageWithFiles } from "./built-proxy";

/** A proxy whose place the routers take. */
export interface Proxy {
  readonly kind: "traefik" | "nginx";
  readonly service: ComposeService;
  readonly companions: readonly ComposeService[];
}

const CERTIFICATES = /^(?:acme-companion|(?:docker-)?letsencrypt-nginx-proxy-companion)$/;
const SOCKET_PROXY = /^(?:docker-)?socket-proxy$/;

/** The name of a service's image or its base, without the registry, owner and tag. It is empty if the image may have any settings. */
function programOf(service: ComposeService): string {
  const { build, image: named } = service.keys;
  const image = (build === undefined ? named : mountsSocket(service) && imageWithFiles(build)?.base) || "";
  return image.slice(image.lastIndexOf("/") + 1).split(/[:@]/, 1)[0] as string;
}

/** Whether a service mounts Docker's socket, and no property replaces that mount. */
function mountsSocket({ keys, options }: ComposeService): boolean {
  return (keys.volumes ?? []).some(
    ({ type, source = "", target }) =>
      type === "bind" &&
      [source, target].some((path) => /(?:docker|podman)\.sock$/.test(path)) &&
      own(options.mounts, target) === undefined &&
      !options.volumes?.some(({ path }) => path === target),
  );
}

/** The proxies among these services. */
export function proxiesAmong(services: readonly ComposeService[]): Proxy[] {
  const running = (program: RegExp) => services.filter((one) => program.test(programOf(one)));
  const sockets = running(SOCKET_PROXY);
  const found = services.flatMap((service): Proxy[] => {
    const program = programOf(service);
    if (!mountsSocket(service) && sockets.length === 0 && program !== "nginx") return [];
    if (program === "traefik") return [{ kind: "traefik", service, companions: [] }];
    if (program === "nginx-proxy") return [{ kind: "nginx", service, companions: running(CERTIFICATES) }];
    const generators =
      program === "nginx" ? running(/^docker-gen$/).filter((one) => configures(one, service)) : [];
    return generators.length === 0
      ? []
      : [{ kind: "nginx", service, companions: [...generators, ...running(CERTIFICATES)] }];
  });
  const parts = new Set(found.flatMap(({ service, companions }) => [service, ...companions]));
  const others = services.filter((one) => !parts.has(one) && !sockets.includes(one) && !one.options.skip);
  const unused = sockets.filter((socket) => !others.some((one) => names(one, socket)));
  return found.map((proxy) => ({ ...proxy, companions: [...proxy.companions, ...unused] }));
}

/** Whether a service may be a proxy whose settings are not known, such as one that is built. */
export function mayBeProxy(service: ComposeService): boolean {
  const serves =
    service.keys.ports?.some(({ published }) => published === "80" || published === "443") === true;
  return /^(?:traefik|nginx-proxy)$/.test(programOf(service)) || (mountsSocket(service) && serves);
}

/** Whether docker-gen writes the configuration of an nginx. */
function configures(generator: ComposeService, nginx: ComposeService): boolean {
  const folder = ({ keys }: ComposeService) =>
    keys.volumes?.find(({ target }) => /^\/etc\/nginx\/conf\.d\/?$/.test(target))?.source;
  return (
    generator.keys.volumes_from?.some((one) => one.split(":")[0] === nginx.name) ||
    (folder(nginx) !== undefined && folder(nginx) === folder(generator))
  );
}

/** Whether a service has another one's name in its variables, command or dependencies. */
function names({ keys }: ComposeService, other: ComposeService): boolean {
  const words = JSON.stringify([keys.environment, keys.command, keys.depends_on, keys.links]).split(
    /[^\w.-]+/,
  );
  return words.some((word) => word === other.name || word === other.keys.container_name);
}

/** The ports of the host at which everybody reaches a port of a proxy. */
export function publicPorts({ keys }: ComposeService, port: number): number[] {
  if (keys.network_mode === "host") return [port];
  return (keys.ports ?? [])
    .filter(({ target, protocol, host_ip }) => target === port && protocol === "tcp" && isEverywhere(host_ip))
    .map(({ published }) => Number(published));
}

/** Whether a program that listens at this address listens at all of them. */
export function isEverywhere(address = ""): boolean {
  return ["", "0.0.0.0", "::", "[::]"].includes(address);
}

/** Whether Docker lets a proxy connect to a service. */
export function reaches(proxy: ComposeService, service: ComposeService): boolean {
  return proxy.keys.network_mode === "host" || sharesNetwork(proxy, service);
}
