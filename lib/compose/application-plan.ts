import { dirname, relative, resolve } from "node:path";
import { TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { HostCluster } from "../cluster/hosts/host-cluster";
import { TaskRegistry } from "../deployment/task-registry";
import { Volumes } from "../task/volumes/volumes";
import { MesosCluster } from "../cluster/aws/mesos-cluster";
import { WeaveNetwork, DEFAULT_IP_RANGE } from "../network/weave-network";
import { originalProject } from "../task/images/image-plan";
import { otherKeyFiles } from "../ssh/host-logins";
import { Protection } from "../task/properties/protection-options";
import { applicationNameOf, validateFiles, validateNames, validateProps } from "./application-checks";
import { addedServices, readApplication, variablesIn } from "./application-files";
import { environmentFiles } from "./environment-files";
import type { ComposeApplicationProps } from "./compose-application-props";
import { ComposeMount } from "./planning/compose-service-options";
import { ImageCatalog } from "../task/images/lookup/image-catalog";
import { isLeftOut, withJobs } from "./planning/choice";
import { withDataFolders } from "./planning/data-folders";
import { composeFilesOf } from "./planning/images";
import { withSharedBuilds } from "./planning/shared-builds";
import { reportMailServers } from "./planning/local-urls";
import { requireRoles } from "./planning/placement";
import { type PlannedService, type PlanOptions, planServices } from "./planning/plan";
import { reportPostgresMount } from "./planning/postgres-mount";
import { reportMissingAddress } from "./planning/resources";
import { unsetSecrets } from "./planning/unset-secrets";
import { refuseHostNetwork, reportPorts } from "./ports/port-findings";
import { type ServiceWithPorts, withPorts } from "./ports/planned-ports";
import { withDefaultNetworks, withinNetworks } from "./proxies/task-routes";
import type { ReadProject } from "./reading/project";
import { type Finding, Findings } from "./reading/findings";
import { find, membersOf, type Path } from "./reading/tree";
import type { VariableUse } from "./reading/used-variables";
import { type OutlinedService, outlineOf } from "./service-outline";
import { guestOn } from "../private/environments";
import { statsOf } from "../private/file-kind";
import { takenBy } from "../contracts/docker-ignore";
import type { DeployedSource } from "../task/inputs/deployed-source";
import { SecretSources } from "../private/secret-sources";

/** The plan for an application, made from its files and its properties. */
export interface ApplicationPlan {
  readonly applicationName: string;
  /** Folder from which messages name files. */
  readonly folder: string;
  /** Folder of its first file, whose commit a deploy records. */
  readonly composeFolder: string;
  /** The overrides that Compose adds to the files of a folder if they exist. */
  readonly overrides: readonly DeployedSource[];
  readonly services: readonly ServiceWithPorts[];
  /** These and the services of other profiles, for the command `run`. */
  readonly outline: readonly OutlinedService[];
  /** Whether a service has data, or the file declares a volume, whose service may come back. */
  readonly storesData: boolean;
  /** The results of its image lookups, which only a synth saves. */
  readonly catalog: ImageCatalog;
  /** The variables that its files ask for. */
  readonly variables: ReadonlyMap<string, VariableUse>;
  /** Those that look like secrets, and that its services would get empty. A deploy refuses them. */
  readonly unsetSecrets: readonly string[];
  /** Name of the file with its variables, for messages. */
  readonly envFile: string;
  /** All findings so far, except those about skipped services and ignored keys. */
  findings(): Finding[];
  /** Takes the values of `.env` and the shell out of a text that is no finding. The path is that of the key that it is about. */
  hide(text: string, path?: Path): string;
}

/**
 * Reads and plans an application. What is wrong with its files is among the findings.
 *
 * @param others the services of other profiles to add as jobs, instead of those that the command `run` asks for
 * @throws ValidationError if a property is not valid, or names a service or a mount that the files lack
 */
export function applicationPlan(
  scope: Construct,
  props: ComposeApplicationProps,
  others?: readonly string[],
): ApplicationPlan {
  validateProps(scope, props);
  const [options, applicationName] = [props.services ?? {}, applicationNameOf(scope, props)];
  const added = others ?? addedServices(applicationName);
  // The copy of a project that a rehearsal makes has no .env.
  const folder = originalProject(scope) ?? resolve();
  const { source, composeFolder } = sourceOf(scope, props, folder);
  const catalog = ImageCatalog.ofProject(scope);
  const found = new Findings();
  found.hidden.allow(applicationName);
  const hide = (text: string, path?: Path) => found.hidden.hide(text, path);
  const read = readApplication({ ...source, added }, found);
  if (read !== undefined && !found.hasRefusals) validateNames(scope, options, read, hide);
  for (const file of read ? composeFilesOf(read) : []) source.sources.addShared(file, "definition");
  const settings = {
    applicationName,
    services: withJobs(withDefaultNetworks(options, props.routeCidrs), added),
    project: folder,
    catalog,
    sources: source.sources,
    ...fromCluster(props),
  };
  const planned = read ? planWithPorts(withSharedBuilds(read, settings, found), settings, found, props) : [];
  const services = withDataFolders(planned, props.dataFolders);
  reportClusterLimits(scope, services, props);
  return {
    applicationName,
    folder,
    composeFolder,
    overrides: overridesIn(source.files, read?.files),
    services,
    catalog,
    outline: read ? outlineOf(read, services, props, applicationName) : [],
    storesData: services.some(hasData) || membersOf(find(read?.tree, "volumes")).size > 0,
    variables: variablesIn(found),
    unsetSecrets: read ? unsetSecrets(services, read.tree, found.variables) : [],
    envFile: source.environment?.ownFile(".env") ?? ".env",
    hide,
    findings: () => found.all.filter((one) => !isLeftOut(one, options)),
  };
}

/** @param folder of the project */
function sourceOf(
  scope: Construct,
  { files = ["."], envFiles, profiles }: ComposeApplicationProps,
  folder: string,
) {
  const absolute = (file: string) => resolve(folder, file);
  const composeFolder = folderOf(absolute(files[0] ?? "."));
  const environment = environmentFiles(scope, folder, composeFolder);
  validateFiles(scope, { files, envFiles: envFiles?.map(environment?.ownFile ?? String) }, absolute);
  const source = {
    files: files.map(absolute),
    envFiles: envFiles?.map(absolute),
    profiles,
    environment,
    sources: SecretSources.of(scope),
  };
  return { source, composeFolder };
}

function overridesIn(given: readonly string[], read: readonly string[] = []): DeployedSource[] {
  const rules = [["*", "!compose.override.y*ml", "!docker-compose.override.y*ml"]];
  const takes = takenBy(rules);
  const filesIn = (folder: string) =>
    read.map((file) => relative(folder, file)).filter((file) => takes(file));
  return given
    .filter((path) => folderOf(path) === path)
    .map((path) => ({ path, files: filesIn(path), rules, takes }));
}

function folderOf(path: string): string {
  return statsOf(path)?.isDirectory() ? path : dirname(path);
}

function hasData({ imageVolumes, mounts }: PlannedService): boolean {
  return Boolean(imageVolumes) || mounts.some(({ kind }) => kind === ComposeMount.VOLUME);
}

function reportClusterLimits(
  scope: Construct,
  services: PlannedService[],
  { cluster }: ComposeApplicationProps,
): void {
  if (!(cluster instanceof HostCluster)) reportMailServers(services);
  if (!cluster._registry.fixedAddresses)
    for (const { service, isJob } of services) if (!isJob) reportMissingAddress(service);
  for (const { service } of services) requireRoles(scope, service, () => TaskRegistry.of(cluster).agents);
}

function planWithPorts(
  read: ReadProject,
  settings: PlanOptions,
  found: Findings,
  { cluster, portCidrs: cidrs = [], routeCidrs }: ComposeApplicationProps,
): ServiceWithPorts[] {
  const { routers, exposure } = TaskRegistry.of(cluster);
  const context = { cidrs, isOnAws: cluster instanceof MesosCluster, routers, guest: guestOn(cluster) };
  const planned = withinNetworks(
    planServices(read, settings, found),
    routeCidrs,
    exposure.shared?.routeCidrs,
  );
  const services = withPorts(planned, read.tree, context);
  refuseHostNetwork(
    services.map(({ service }) => service),
    read.tree,
  );
  reportPorts(services, context);
  services.forEach(reportPostgresMount);
  return services;
}

function fromCluster({
  cluster,
  protection,
  volume,
}: ComposeApplicationProps): Pick<PlanOptions, "keyFiles" | "isProtected" | "taskRange" | "volume"> {
  const [{ ssh }, volumes] = [TaskRegistry.of(cluster), Volumes.of(cluster)];
  return {
    keyFiles: [ssh.privateKeyFile, ...otherKeyFiles(ssh)],
    isProtected: (protection ?? cluster._registry.protection) === Protection.ENFORCE,
    taskRange: taskRangeOf(cluster),
    volume: volume ?? (volumes === undefined ? "none" : volumes.isImported ? "imported" : "cluster"),
  };
}

/** A network of the user's own is beside its cluster. An imported cluster has none, and probably the default range. */
function taskRangeOf(cluster: Construct): string {
  const near = [cluster, TerraformStack.of(cluster)].flatMap(({ node }) => node.findAll());
  return near.find((one) => one instanceof WeaveNetwork)?.ipRange ?? DEFAULT_IP_RANGE;
}
