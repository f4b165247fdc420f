/** Tells what would become of a Compose file, without a project. The commands `compose` and `new` use it. */
import { App, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { HostCluster } from "../cluster/hosts/host-cluster";
import { neededMiB } from "../task/properties/image-memory";
import { type ApplicationPlan, applicationPlan } from "./application-plan";
import type { ComposeApplicationProps } from "./compose-application-props";
import { ComposeMount } from "./planning/compose-service-options";
import { declareApplication } from "./declaration";
import { VOLUME_GIB } from "../task/volumes/volumes";
import { differencesIn, type FoundDifference } from "./difference-signs";
import { knownMounts } from "./planning/image-volumes";
import { reportMailServers } from "./planning/local-urls";
import type { PlannedService } from "./planning/plan";
import { leastReservations } from "./planning/resources";
import { warnOfRouter } from "./ports/port-findings";
import { type PortSummary, portSummary } from "./ports/summary";
import type { PlannedRoute } from "./proxies/planned-routes";
import { type Finding, findingLines, type Level, pathFrom } from "./reading/findings";
import { remediesFor, type Remedy } from "./remedies";
import { pagesIn, type WebPort } from "./web-port";

/** The plan for a Compose file, without secret values. */
export interface Inspection {
  readonly applicationName: string;
  readonly services: readonly InspectedService[];
  /** The proxy's mail address for certificates, unless it comes from a variable. */
  readonly acmeEmail?: string;
  /** The port that looks like that of the web page, if the file gives no routes and leaves no doubt. */
  readonly web?: WebPort;
  /** The other ports that may be the page, the likeliest first. */
  readonly otherPages: readonly WebPort[];
  /** The file's ports in a new project, beside the route to its page. */
  readonly ports: PortSummary;
  /** The deliberate differences from Docker that affect it. */
  readonly differences: readonly FoundDifference[];
  /** For each refusal, the options of which one would lift it. */
  readonly remedies: readonly (readonly Remedy[])[];
  /** The variables that look like secrets and are not set. Every plan stops until they are. */
  readonly unsetSecrets: readonly string[];
  /** Size of its volume on AWS, if it has one. */
  readonly volumeGiB?: number;
  /** Lines with file and line, by their level. */
  readonly findings: Readonly<Record<Level, readonly string[]>>;
}

/** The plan for one service. */
export interface InspectedService {
  readonly name: string;
  readonly taskName: string;
  readonly isJob: boolean;
  /** Its name, or the folder from which it is built. */
  readonly image: string;
  readonly replicas: number;
  /** The CPUs and the memory that a deploy reserves. */
  readonly cpus: number;
  readonly memoryMiB: number;
  readonly memoryLimitMiB: number;
  /** Its probable use, by which `new` chooses a machine. It is at least the reservation. */
  readonly estimate: { readonly cpus: number; readonly memoryMiB: number };
  /** Whether the file gives its memory, or the need of its image is known. */
  readonly isMemoryKnown: boolean;
  /** Whether an update may need capacity for one more replica. */
  readonly startsFirst: boolean;
  /** Those that the file publishes. */
  readonly ports: readonly { readonly port: number; readonly protocol: string }[];
  /** Those from a proxy's settings, with the names of variables in place of their values. */
  readonly routes: readonly Pick<PlannedRoute, "url" | "effect" | "needsCertificate">[];
  /** Names of its secret variables, the keys with secret words, and paths of its secret files. */
  readonly secrets: readonly string[];
  /** Its folders and files in the volume. */
  readonly data: readonly {
    readonly path: string;
    readonly folder: string;
    /** Always false. It stays for programs that read the output of `compose --json`. */
    readonly isFragile: boolean;
    /** The size of its upload, if that needs the user's consent. */
    readonly unconfirmedMiB?: number;
  }[];
}

type Options = Omit<ComposeApplicationProps, "cluster">;

const HOSTS = {
  masters: [{ host: "192.0.2.1" }],
  agents: [{ host: "192.0.2.2" }],
  ssh: { privateKeyFile: "/key" },
};

/**
 * Declares the application on a cluster that is never synthesized, so that it meets the same checks as in a project.
 *
 * @param outdir an empty folder, which the caller removes
 * @throws ValidationError if an option is not valid
 */
export function inspectCompose(options: Options, outdir: string, mayBeOnAws = true): Inspection {
  const { scope, props } = scratchStack(options, outdir);
  const plan = applicationPlan(scope, props);
  const { volume } = declareApplication(scope, props, plan);
  if (mayBeOnAws) reportMailServers(plan.services);
  const inspection = inspectionOf(
    plan,
    props.portCidrs.includes("0.0.0.0/0"),
    otherProfiles(plan, options, outdir),
  );
  return { ...inspection, volumeGiB: volume && VOLUME_GIB };
}

function scratchStack(options: Options, outdir: string) {
  const stack = new TerraformStack(new App({ outdir }), "compose");
  const props = {
    portCidrs: ["192.0.2.3/32"],
    ...options,
    cluster: new HostCluster(stack, "Cluster", {
      clusterName: "compose",
      router: { cidrs: [] },
      ...HOSTS,
    }),
  };
  return { scope: new Construct(stack, "Application"), props };
}

/** Plans the services of other profiles as the command `run` would, and warns of each refusal. */
function otherProfiles(first: ApplicationPlan, options: Options, outdir: string): Finding[] {
  const added = first.outline.filter(({ isInactive }) => isInactive).map(({ name }) => name);
  if (
    added.length === 0 ||
    first.findings().some(({ level, topic }) => level === "refused" && topic !== "consent")
  )
    return [];
  const { scope, props } = scratchStack(options, outdir);
  const plan = applicationPlan(scope, props, added);
  declareApplication(scope, props, plan);
  return plan
    .findings()
    .filter(
      ({ level, path }) => level === "refused" && path[0] === "services" && added.includes(String(path[1])),
    )
    .map((one) => ({
      ...one,
      level: "warning",
      topic: undefined,
      text: `its profile is not active, and the command run cannot start it: ${one.text}`,
    }));
}

function inspectionOf(plan: ApplicationPlan, isPublic: boolean, more: readonly Finding[]): Inspection {
  const { web, otherPages } = pagesOf(plan, isPublic);
  const ports = portSummary(plan.services, web);
  // `ports` lists the closed ones.
  const findings = [...findingsWith(web, plan), ...more].filter(
    ({ level, path }) => level !== "decided" || path.at(-1) !== "ports",
  );
  const refusals = findings.filter(({ level }) => level === "refused");
  const lines = (level: Level) =>
    findingLines(
      findings.filter((one) => one.level === level),
      plan.folder,
    );
  return {
    applicationName: plan.applicationName,
    services: plan.services
      .map((planned) => inspected(planned, plan, web))
      .map((service) => (refusals.length > 0 ? withoutValues(service, plan) : service)),
    acmeEmail: plan.services[0]?.acmeEmail,
    web,
    otherPages,
    ports,
    differences: differencesIn(
      plan.services.map((planned) => ({
        ...planned,
        hasRoute: planned.routes.length > 0 || planned.service.name === web?.service,
        hasClosedPort: ports.closed.some(({ service }) => service === planned.service.name),
        startsFirst: startsFirst(planned, web),
      })),
    ),
    remedies: remediesFor(refusals, plan),
    unsetSecrets: plan.unsetSecrets,
    findings: {
      refused: lines("refused"),
      warning: lines("warning"),
      decided: lines("decided"),
      "no effect": lines("no effect"),
    },
  };
}

/** The findings of a project with a route to this page. `new` has its own advice on certificates and large uploads. */
function findingsWith(web: WebPort | undefined, plan: ApplicationPlan): Finding[] {
  const guessed = plan.services.find(
    ({ service }) => service.name === web?.service && !service.options.routes,
  );
  if (guessed) warnOfRouter(guessed);
  return plan
    .findings()
    .filter(({ topic }) => topic !== "challenge")
    .map((one) => (one.topic === "consent" ? { ...one, level: "warning" as const } : one));
}

/** A route in the options is the user's choice of the page. */
function pagesOf({ services }: ApplicationPlan, isPublic: boolean): Pick<Inspection, "web" | "otherPages"> {
  const { candidates: pages, guess } = pagesIn(services, isPublic);
  const [web = guess] = services.flatMap(({ service: { name, options } }) =>
    (options.routes ?? []).flatMap(({ port }) => (port === undefined ? [] : { service: name, port })),
  );
  return { web, otherPages: pages.filter((one) => one.service !== web?.service || one.port !== web.port) };
}

function dataOf({ mounts, imageVolumes }: PlannedService): PlannedService["mounts"] {
  return [...mounts, ...knownMounts(imageVolumes)].filter(({ kind }) => kind === ComposeMount.VOLUME);
}

/** The plan does not have the route to the page yet. */
function startsFirst(planned: PlannedService, web: WebPort | undefined): boolean {
  const { service, isJob, routes } = planned;
  const order = service.keys.deploy?.update_config?.order;
  const hasRoute = routes.length > 0 || service.name === web?.service;
  return !isJob && (order ? order === "start-first" : hasRoute && dataOf(planned).length === 0);
}

/** The images and paths of a file that can run are in Terraform's configuration anyway. In a refused one, they may be misplaced secrets. */
function withoutValues(service: InspectedService, plan: ApplicationPlan): InspectedService {
  const hide = (key: string, text: string) => plan.hide(text, ["services", service.name, key]);
  return {
    ...service,
    image: hide("image", service.image),
    routes: service.routes.map((one) => ({ ...one, url: plan.hide(one.url), effect: plan.hide(one.effect) })),
    secrets: service.secrets.map((name) => plan.hide(name)),
    data: service.data.map((one) => ({
      ...one,
      path: hide("volumes", one.path),
      folder: hide("volumes", one.folder),
    })),
  };
}

function sizesOf({ service, properties }: PlannedService) {
  const { keys, options } = service;
  const { replicas = 1, cpus = 0, memoryMiB = 0, memoryLimitMiB = 0 } = properties;
  const estimate = { cpus: options.cpus ?? cpus, memoryMiB };
  const { limits, reservations } = keys.deploy?.resources ?? {};
  const stated = [keys.mem_limit, keys.mem_reservation, limits?.memory, reservations?.memory];
  const isMemoryKnown = stated.some(Boolean) || neededMiB(keys.image ?? "") > 0;
  return { replicas, ...estimate, ...leastReservations(service), memoryLimitMiB, estimate, isMemoryKnown };
}

function inspected(
  planned: PlannedService,
  plan: ApplicationPlan,
  web: WebPort | undefined,
): InspectedService {
  const { service, isJob, properties, secrets, argTitles, files, routes } = planned;
  const { name, taskName, keys } = service;
  const builder = plan.services.find(
    (one) => one.service.keys.build && one.properties.image === properties.image,
  );
  const build = keys.build ?? builder?.service.keys.build;
  const ports = new Map(
    (isJob ? [] : (keys.ports ?? [])).map(({ target: port, protocol }) => [
      `${port}/${protocol}`,
      { port, protocol },
    ]),
  );
  return {
    name,
    taskName,
    isJob,
    ...sizesOf(planned),
    startsFirst: startsFirst(planned, web),
    image: build ? `built from ${pathFrom(plan.folder, build.context)}` : (keys.image ?? ""),
    ports: [...ports.values()],
    routes: routes.map(({ url, effect, needsCertificate }) => ({ url, effect, needsCertificate })),
    secrets: [
      ...new Set([...secrets.keys()].map((one) => argTitles.get(one) ?? one)),
      ...files.filter(({ content }) => "secret" in content).map(({ path }) => path),
    ],
    data: dataOf(planned).map(({ path, source, unconfirmedMiB }) => ({
      path,
      folder: source,
      isFragile: false,
      unconfirmedMiB,
    })),
  };
}
