import { DEFAULT_START_TIMEOUT_SEC } from "../../task/properties/task-rules";
import { asLabel } from "../../contracts/label";
import type { SecretSources } from "../../private/secret-sources";
import type { ComposeServiceOptions } from "./compose-service-options";
import { Proxies, type ServiceRoutes } from "../proxies/proxies";
import type { Findings } from "../reading/findings";
import type { Project } from "../reading/model";
import type { ReadProject } from "../reading/project";
import { NAME_VARIABLE } from "../reading/project-name";
import { find, mapServices, membersOf, own, plain, type Tree } from "../reading/tree";
import { chosen, reportFates } from "./choice";
import { composeFilesOf, ServiceImages } from "./images";
import { containerPrefixOf, withContainer } from "./container";
import { grantedFiles, type PlannedFile } from "./contents";
import { reportDockerAddresses } from "./docker-addresses";
import type { ImageCatalog } from "../../task/images/lookup/image-catalog";
import { imageUses, type MountedService, type VolumeSource, withImageVolumes } from "./image-volumes";
import { reportLocalUrls } from "./local-urls";
import { placementOf } from "./placement";
import { healthOf, loadSecOf, processOf } from "./process";
import { memoryMountsOf, ServiceMounts } from "./mounts";
import { listeningPorts, namesOf, reportNetwork, separates } from "./network";
import { restartsOf, ServiceOrder } from "./order";
import { withoutUnusedBuilds } from "./pull-policy";
import { replicasOf, scalingOf, resourcesOf } from "./resources";
import { withRestrictions } from "./restrictions";
import { secretsOf } from "./secrets";
import { ComposeService } from "./service";

/** A service as a task or a job, apart from what needs a stack. */
export interface PlannedService extends MountedService, ServiceRoutes {
  /** Whether all its networks are `internal`. */
  readonly isOffline: boolean;

  /** The values of its secret variables. */
  readonly secrets: ReadonlyMap<string, string>;
  /** The secret words as a report shows them, by their names. */
  readonly argTitles: ReadonlyMap<string, string>;
  /** Those of its secret texts that are written in the Compose file itself. */
  readonly literals: ReadonlySet<string>;

  readonly files: readonly PlannedFile[];
}

/** The settings of an application that do not come from its files. */
export interface PlanOptions {
  readonly applicationName: string;
  readonly services: Readonly<Record<string, ComposeServiceOptions>>;
  /** Folder of the cdktf project. */
  readonly project: string;
  /** The keys with which a deploy logs in to machines. */
  readonly keyFiles?: readonly string[];
  readonly sources: SecretSources;
  /** Whether connections between its networks are dropped. */
  readonly isProtected: boolean;
  /** The network of the cluster's tasks and routers. */
  readonly taskRange: string;
  readonly catalog: ImageCatalog;
  readonly volume: VolumeSource;
}

/** Keys whose values Mesos or the deploy must read, so that they cannot be secrets. */
const PLAIN_KEYS = [
  "image",
  "user",
  "working_dir",
  "hostname",
  "container_name",
  "extra_hosts",
  "volumes",
  "tmpfs",
  "networks",
];

const NOT_APART =
  "they keep no services apart, because the application is not protected; give it protection: Protection.ENFORCE";

/** Plans the services of a project that are to run, and reports all that a user must know about them. */
export function planServices(read: ReadProject, options: PlanOptions, findings: Findings): PlannedService[] {
  const tree = withoutUnusedBuilds(chosen(read.tree, options.services), options.catalog, findings);
  const project = plain(tree) as Project;
  const { services, skipped, proxies } = divided(read, tree, options, findings);
  const order = new ServiceOrder(services, skipped, read.inactive);
  const secretsFor = secretsOf(services);
  const composeName = read.lookup(NAME_VARIABLE);
  const images = new ServiceImages(services, tree, options.project, composeFilesOf(read), composeName);
  const uses = imageUses(services, images, options.catalog);
  const mounts = new ServiceMounts(services, project, read.folder, composeName ?? "", {
    ...options,
    builderOf: (one) => images.builderOf(one),
  });
  // Any service may wait for a database, also without saying so.
  const loadSec = Math.max(0, ...services.map((one) => loadSecOf(mounts.of(one))));
  reportLocalUrls(services);
  reportDockerAddresses(services, project, options.taskRange);
  if (!options.isProtected && separates(services))
    findings.add("warning", (find(tree, "networks") ?? tree).at, ["networks"], NOT_APART);
  const tasks = services.filter((one) => !order.isJob(one));
  const routesOf = proxies.routes(tasks, (service) => uses(service).configuration);
  const prefix = containerPrefixOf(read, services, options.applicationName);
  const planned = services.map((service) => {
    const [secrets, isJob] = [secretsFor(service), order.isJob(service)];
    secrets.reportPlain(PLAIN_KEYS);
    reportNetwork(service, project);
    const properties = withContainer(service, prefix, {
      image: images.imageOf(service),
      environment: Object.fromEntries(secrets.environment),
      ...(!isJob && loadSec > 0 && { startTimeoutSec: DEFAULT_START_TIMEOUT_SEC + loadSec }),
      ...processOf(service, secrets),
      ...resourcesOf(service),
      ...placementOf(service, isJob),
      ...memoryMountsOf(service, mounts.of(service)),
      ...namesOf(service, services),
      ...order.waitsOf(service),
      ...restartsOf(service, isJob),
      ...(!isJob && { ports: listeningPorts(service), ...scalingOf(service) }),
      ...(!isJob && healthOf(service, secrets, order.isAwaited(service, "service_healthy"), loadSec)),
    });
    const files = grantedFiles(service, secrets, read);
    const hidden = { secrets: secrets.values, literals: secrets.literals, argTitles: secrets.argTitles };
    return { service, isJob, properties, mounts: mounts.of(service), files, ...hidden, ...routesOf(service) };
  });
  return withRestrictions(withImageVolumes(planned, uses, options.volume), project, options.isProtected);
}

/** The services that run, and the names of those that the user leaves out, or whose place the routers take. */
function divided(
  read: ReadProject,
  tree: Tree,
  options: PlanOptions,
  findings: Findings,
): { services: ComposeService[]; skipped: string[]; proxies: Proxies } {
  const all = membersOf(find(read.tree, "services"));
  const wanted = servicesOf({ ...read, tree }, options, findings);
  const unwanted = [...all]
    .filter(([name]) => own(options.services, name)?.skip)
    .map(([name, keys]) => new ComposeService(name, name, keys, { skip: true }, findings));
  const proxies = new Proxies(wanted, unwanted, read, findings);
  const replaced = [...proxies.replaced].map(({ name }) => name);
  reportFates(
    mapServices(tree, (keys, name) => (replaced.includes(name) ? undefined : keys)),
    findings,
  );
  const services = wanted.filter((one) => !proxies.replaced.has(one));
  const skipped = [...all.keys()].filter((name) => !services.some((one) => one.name === name));
  return { services, skipped, proxies };
}

function servicesOf(
  { tree, inactive }: ReadProject,
  options: PlanOptions,
  findings: Findings,
): ComposeService[] {
  const taken = new Map<string, string>();
  const services = [...membersOf(find(tree, "services"))].flatMap(([name, keys]) => {
    const taskName = taskNameOf(options.applicationName, name);
    const service = new ComposeService(name, taskName, keys, own(options.services, name) ?? {}, findings);
    if (!/^[\w.-]+$/.test(name))
      service.refuse([], "a name must have only letters, digits and ._-; rename it");
    else if (taken.has(taskName))
      service.refuse([], `its task would be ${taskName}, like that of ${taken.get(taskName)}; rename one`);
    else if (!service.options.autoscaling && (service.options.replicas ?? replicasOf(service)) === 0)
      service.report("decided", [], "it has no replicas, so it is left out");
    else return taken.set(taskName, name) && [service];
    return [];
  });
  const at = find(tree, "services")?.at ?? tree.at;
  const profiles = "name their profiles in COMPOSE_PROFILES, or in the property profiles";
  if (inactive.length > 0)
    findings.add("decided", at, ["profiles"], `${inactive.join(", ")} left out; to run them, ${profiles}`);
  if (services.length === 0 && !findings.hasRefusals)
    findings.add(
      "refused",
      at,
      ["services"],
      `there is none to run; ${inactive.length > 0 ? profiles : "add one"}`,
    );
  return services;
}

/** `APP-SERVICE`, as a label for DNS. */
export function taskNameOf(application: string, service: string): string {
  return asLabel([application, ...(service.toLowerCase().match(/[a-z0-9]+/g) ?? ["service"])].join("-"));
}
