/** Tells what would become of a Compose file, without a project. The commands `compose` and `new` use it. */
import { App, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { HostCluster } from "../mesos/cluster/hosts/host-cluster";
import { NEWEST_DEFAULTS } from "../mesos/workloads/task-properties/defaults-version";
import { UpdateStrategy } from "../mesos/workloads/task-properties/update-strategy";
import { type ApplicationPlan, applicationPlan } from "./application-plan";
import type { ComposeApplicationProps } from "./compose-application-props";
import { ComposeMount } from "./planning/compose-service-options";
import { declareApplication } from "./declaration";
import { VOLUME_GIB } from "./default-volume";
import { knownMounts } from "./planning/image-volumes";
import { NEEDS_CONSENT } from "./planning/kept-binds";
import type { PlannedService } from "./planning/plan";
import type { PlannedRoute } from "./proxies/planned-routes";
import { findingLines, type Level, pathFrom } from "./reading/findings";
import { webPortOf } from "./web-port";

/** The plan for a Compose file, without secret values. */
export interface Inspection {
  readonly applicationName: string;
  readonly services: readonly InspectedService[];
  /** The proxy's mail address for certificates, unless it comes from a variable. */
  readonly acmeEmail?: string;
  /** The port that looks like that of the web page, if the file gives no routes. */
  readonly web?: { readonly service: string; readonly port: number };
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
  readonly cpus: number;
  readonly memoryMiB: number;
  readonly memoryLimitMiB: number;
  /** Whether an update may need room for one more replica. */
  readonly startsFirst: boolean;
  /** Those that the file publishes. */
  readonly ports: readonly { readonly port: number; readonly protocol: string }[];
  /** Those from a proxy's settings, with the names of variables in place of their values. */
  readonly routes: readonly Pick<PlannedRoute, "url" | "effect" | "needsCertificate">[];
  /** Names of its secret variables, and paths of its secret files. */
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
export function inspectCompose(
  options: Omit<ComposeApplicationProps, "cluster">,
  outdir: string,
): Inspection {
  const stack = new TerraformStack(new App({ outdir }), "compose");
  const props = {
    ...options,
    cluster: new HostCluster(stack, "Cluster", {
      clusterName: "compose",
      defaultsVersion: NEWEST_DEFAULTS,
      router: { cidrs: [] },
      ...HOSTS,
    }),
  };
  const scope = new Construct(stack, "Application");
  const plan = applicationPlan(scope, props);
  const { volume } = declareApplication(scope, props, plan);
  const findings = plan
    .findings()
    .map((one) => (one.text.includes(NEEDS_CONSENT) ? { ...one, level: "warning" as const } : one));
  const isRefused = findings.some(({ level }) => level === "refused");
  const lines = (level: Level) =>
    findingLines(
      findings.filter((one) => one.level === level),
      plan.folder,
    );
  return {
    applicationName: plan.applicationName,
    services: plan.services
      .map((planned) => inspected(planned, plan.folder))
      .map((service) => (isRefused ? withoutValues(service, plan) : service)),
    acmeEmail: plan.services[0]?.acmeEmail,
    web: webPortOf(plan.services),
    volumeGiB: volume && VOLUME_GIB,
    findings: {
      refused: lines("refused"),
      warning: lines("warning"),
      decided: lines("decided"),
      "no effect": lines("no effect"),
    },
  };
}

/** The images and paths of a file that can run are in Terraform's configuration anyway. In a refused one, they may be misplaced secrets. */
function withoutValues(service: InspectedService, plan: ApplicationPlan): InspectedService {
  return {
    ...service,
    image: plan.hide(service.image),
    routes: service.routes.map((one) => ({ ...one, url: plan.hide(one.url), effect: plan.hide(one.effect) })),
    secrets: service.secrets.map((name) => plan.hide(name)),
    data: service.data.map((one) => ({ ...one, path: plan.hide(one.path), folder: plan.hide(one.folder) })),
  };
}

function inspected(
  { service, isJob, properties, secrets, mounts, imageVolumes, files, routes }: PlannedService,
  folder: string,
): InspectedService {
  const { name, taskName, keys } = service;
  const { replicas = 1, cpus = 0, memoryMiB = 0, memoryLimitMiB = 0 } = properties;
  const data = [...mounts, ...knownMounts(imageVolumes)].filter(({ kind }) => kind === ComposeMount.VOLUME);
  const usualStrategy = data.length > 0 ? UpdateStrategy.STOP_FIRST : UpdateStrategy.START_FIRST;
  const ports = new Map(
    (isJob ? [] : (keys.ports ?? [])).map(({ target: port, protocol }) => [
      `${port}/${protocol}`,
      { port, protocol },
    ]),
  );
  return {
    ...{ name, taskName, isJob, replicas, cpus, memoryMiB, memoryLimitMiB },
    startsFirst: !isJob && (properties.updateStrategy ?? usualStrategy) === UpdateStrategy.START_FIRST,
    image: keys.build ? `built from ${pathFrom(folder, keys.build.context)}` : (keys.image ?? ""),
    ports: [...ports.values()],
    routes: routes.map(({ url, effect, needsCertificate }) => ({ url, effect, needsCertificate })),
    secrets: [
      ...secrets.keys(),
      ...files.filter(({ content }) => "secret" in content).map(({ path }) => path),
    ],
    data: data.map(({ path, source, unconfirmedMiB }) => ({
      path,
      folder: source,
      isFragile: false,
      unconfirmedMiB,
    })),
  };
}
