/** The URLs of services: for `task.url` and `application.url`, and for the output with which a deploy ends. */
import { Lazy, TerraformLocal, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { proxySites } from "../contracts/proxy-sites";
import { URLS_OUTPUT } from "../contracts/terraform-names";
import { ValidationError } from "../errors";
import { outputListing } from "../private/internal-output";
import { RawBlock } from "../private/raw-block";
import { childOf } from "../private/shared-children";
import type { Entrance } from "../access/routes/routers";
import { forwardings } from "../task/properties/published-port";
import { hasPublicName, hostOf, pathOf } from "../task/properties/task-route";
import type { TaskSettings } from "../task/properties/task-rules";

/** A route of a service, or a site at its own port 80 or 443. */
export interface Site {
  /** Absent if it takes every name and address. */
  readonly host?: string;
  /** Empty for all paths. */
  readonly path: string;
  /** Whether it has a certificate. With `private`, only an authority of your own issues one. */
  readonly certificate: "yes" | "no" | "private";
  /** Whether it has one address at which the service itself answers, unlike a wildcard or a redirect. */
  readonly isPage: boolean;
}

/** The sites of a service, in the order of its routes. */
export function sitesOf(task: TaskSettings): Site[] {
  const routed = task.routes.map((route): Site => {
    const [host, kind] = [hostOf(route), route.certificate?._kind ?? "automatic"];
    const isSure = kind === "own" || hasPublicName(route);
    return {
      host,
      path: pathOf(route),
      certificate: kind === "none" ? "no" : isSure ? "yes" : "private",
      isPage: route.redirectTo === undefined && !host?.startsWith("*"),
    };
  });
  const own = proxySites(forwardings(task).map((port) => ({ ...port, task: task.taskName }))).map(
    ({ route, hasCertificate }): Site => ({
      host: route === "*" ? undefined : route,
      path: "",
      certificate: hasCertificate ? "yes" : "no",
      isPage: !route.startsWith("*."),
    }),
  );
  return [...routed, ...own];
}

/** The scheme and the host of a site; undefined if it has no host name and the cluster's address is not known. */
function originOf({ host, certificate }: Site, entrance: Entrance): string | undefined {
  if (host === undefined) return entrance.url;
  const isSecure = certificate === "yes" || (certificate === "private" && entrance.hasOwnAuthority);
  return `${entrance.scheme ?? (isSecure ? "https" : "http")}://${host}`;
}

/** Those of all sites of these services. */
export function originsOf(tasks: readonly TaskSettings[], entrance: () => Entrance): string[] {
  const sites = tasks.flatMap(sitesOf);
  const known = sites.length === 0 ? {} : entrance();
  return sites.flatMap((site) => originOf(site, known) ?? []);
}

/** An application's sites, the likeliest to be its home page first. */
export function byProminence(sites: readonly Site[]): Site[] {
  const labels = ({ host }: Site) => host?.split(".").length ?? Number.MAX_SAFE_INTEGER;
  return [...sites].sort((one, other) => one.path.length - other.path.length || labels(one) - labels(other));
}

/**
 * The URL of the first page, as a local value of Terraform. A load balancer that is declared later still counts.
 *
 * @throws ValidationError if there is no page; at synth, if it has no host name and the cluster's address is not known
 */
export function firstUrl(scope: Construct, sites: readonly Site[], entrance: () => Entrance): string {
  const page = sites.find(({ isPage }) => isPage);
  if (page === undefined) {
    throw new ValidationError(
      scope,
      "'url' must come from a route that is neither a wildcard nor a redirect, got none; add one to 'routes', or use a link within the cluster",
    );
  }
  const produce = () => {
    const origin = originOf(page, entrance());
    if (origin !== undefined) return `${origin}${page.path}`;
    throw new ValidationError(
      scope,
      "'url' must come from a route with a 'host' if this stack does not know the address of the cluster or of its load balancer, " +
        "got one without; give the route a 'host'",
    );
  };
  // No service of a Compose file can have this id.
  return childOf(scope, "Own URL", (id) => new TerraformLocal(scope, id, Lazy.stringValue({ produce })))
    .asString;
}

/** The output with the URLs of all services of a stack. It has no paths, because one may be a password, and the state keeps outputs. */
export class UrlsOutput extends RawBlock {
  /** The one of a construct's stack. */
  public static of(scope: Construct): UrlsOutput {
    const stack = TerraformStack.of(scope);
    return childOf(stack, "MesosUrls", () => new UrlsOutput(stack, []));
  }

  private constructor(
    stack: TerraformStack,
    private readonly sources: (() => string[])[],
  ) {
    super(stack, "MesosUrls", (name) =>
      blocksOf(stack, name, [...new Set(sources.flatMap((source) => source()))]),
    );
  }

  /** @param urls is called at synth */
  public add(urls: () => string[]): void {
    this.sources.push(urls);
  }
}

/** Terraform would refuse the output if an address came from a sensitive variable, so such a URL is left out. */
function blocksOf(stack: TerraformStack, local: string, urls: readonly string[]): object {
  const output = (value: unknown) => ({
    ...outputListing(stack, { [URLS_OUTPUT]: URLS_OUTPUT }),
    output: { [URLS_OUTPUT]: { description: "URLs of the services, without their paths", value } },
  });
  if (!urls.join().includes("${")) return urls.length === 0 ? {} : output(urls);
  const shown = `[for url in local.${local} : nonsensitive(sensitive(url)) if !issensitive(url)]`;
  return { locals: { [local]: urls }, ...output(`\${distinct(compact(${shown}))}`) };
}
