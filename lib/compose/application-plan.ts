import { resolve } from "node:path";
import { Token } from "cdktf";
import type { Construct } from "constructs";
import { statsOf } from "../private/file-stats";
import { ValidationError } from "../errors";
import { HostCluster } from "../mesos/hosts/host-cluster";
import { Launcher } from "../mesos/launcher";
import { MesosCluster } from "../mesos/mesos-cluster";
import { originalProject } from "../mesos/images/image-plan";
import { otherKeyFiles } from "../mesos/ssh/host-logins";
import { validateKnown, validateKnownList } from "../private/known-at-synth";
import { DefaultsVersion, validateDefaultsVersion } from "../mesos/task-properties/defaults-version";
import { validateProtection } from "../mesos/task-properties/protection-checks";
import { Protection } from "../mesos/task-properties/protection-options";
import { defaultFixedAddress, defaultProtection, TASK_RULES } from "../mesos/task-properties/task-rules";
import {
  type PropertyKind,
  type PropertyKinds,
  refuseUnknown,
  validateKind,
  validateKinds,
} from "../private/property-kinds";
import { isProjectFolder, readApplication } from "./application-files";
import type { ComposeApplicationProps } from "./compose-application-props";
import { ComposeMount, type ComposeServiceOptions } from "./planning/compose-service-options";
import { ImageCatalog } from "./image-lookup/image-catalog";
import type { VolumeSource } from "./planning/image-volumes";
import { isLeftOut } from "./planning/choice";
import { type PlannedService, planServices } from "./planning/plan";
import { reportMissingAddress } from "./planning/resources";
import { type Finding, Findings } from "./reading/findings";
import type { ReadProject } from "./reading/project";
import { entriesOf, find, membersOf } from "./reading/tree";

/** The plan for an application, made from its files and its properties. */
export interface ApplicationPlan {
  readonly applicationName: string;
  /** Folder from which messages name files. */
  readonly folder: string;
  readonly services: readonly PlannedService[];
  /** Whether a service has data, or the file declares a volume, whose service may come back. */
  readonly keepsData: boolean;
  /** Has the results of its lookups of images, which only a synth saves. */
  readonly catalog: ImageCatalog;
  /** All findings so far, except those about skipped services and ignored keys. */
  findings(): Finding[];
  /** Takes the values of `.env` and the shell out of a text that is no finding. */
  hide(text: string): string;
}

const PROPS: PropertyKinds<ComposeApplicationProps> = {
  files: "texts",
  applicationName: "text",
  services: "object",
  volume: "object",
  volumeHost: "text",
  envFiles: "texts",
  profiles: "texts",
  protection: "number",
  defaultsVersion: "number",
};

/** The options of a service that are properties of a task. */
const OF_TASKS = [
  "image",
  "command",
  "args",
  "user",
  "workingDirectory",
  "stopSignal",
  "startTimeoutSec",
  "environment",
  "secrets",
  "secretsVersion",
  "cpus",
  "memoryMiB",
  "memoryLimitMiB",
  "ulimits",
  "capabilities",
  "volumes",
  "files",
  "tmpfs",
  "sharedMemoryMiB",
  "readOnlyRoot",
  "links",
  "protection",
  "clusterAccess",
  "routes",
  "publishedPorts",
  "healthCheck",
  "agentGroup",
  "replicas",
  "fixedAddress",
  "spread",
  "updateStrategy",
] as const;

const OPTIONS: Required<PropertyKinds<ComposeServiceOptions>> = {
  skip: "flag",
  ignoreKeys: "texts",
  mounts: "object",
  plainVariables: "texts",
  restartWhenUnhealthy: "flag",
  allowConcurrentWriters: "flag",
  keepImageVolumes: "flag",
  job: "flag",
  schedule: "text",
  timeZone: "text",
  timeLimitSec: "number",
  ...(Object.fromEntries(OF_TASKS.map((name) => [name, TASK_RULES[name].kind])) as Record<
    (typeof OF_TASKS)[number],
    PropertyKind
  >),
};

/** With `-data`, it must be the name of a volume. */
const NAME = /^[a-z](?:[a-z0-9-]{0,25}[a-z0-9])?$/;

/**
 * Reads and plans an application. What is wrong with its files is among the findings.
 *
 * @throws ValidationError if a property is not valid, or names a service or a mount that the files lack
 */
export function applicationPlan(scope: Construct, props: ComposeApplicationProps): ApplicationPlan {
  validateProps(scope, props);
  const { files = ["."], envFiles, profiles, services: options = {} } = props;
  const applicationName =
    props.applicationName ?? scope.node.id.replace(/(?<=[a-z\d])(?=[A-Z])|[_ .]/g, "-").toLowerCase();
  if (!NAME.test(applicationName)) {
    throw new ValidationError(
      scope,
      `'applicationName' must be at most 27 lower-case letters, digits and hyphens that begin with a letter, got ${JSON.stringify(applicationName)}; set another one`,
    );
  }
  // The copy of a project that a rehearsal makes has no .env.
  const folder = originalProject(scope) ?? resolve();
  const absolute = (file: string) => resolve(folder, file);
  validateFiles(scope, { files, envFiles }, absolute);
  const guesses = (props.defaultsVersion ?? props.cluster._launcher.defaultsVersion) < DefaultsVersion.V10;
  // eslint-disable-next-line no-restricted-properties -- for the logins of Docker, and for proxies
  const catalog = new ImageCatalog(scope, resolve(), process.env);
  const found = new Findings();
  found.hidden.allow(applicationName);
  const hide = (text: string) => found.hidden.hide(text);
  const read = readApplication(
    { files: files.map(absolute), envFiles: envFiles?.map(absolute), profiles, guesses },
    found,
  );
  if (read !== undefined && !found.hasRefusals) validateNames(scope, options, read, hide);
  const { ssh } = Launcher.of(props.cluster);
  const isProtected =
    (props.protection ?? defaultProtection({ cluster: props.cluster })) === Protection.ENFORCE;
  const services =
    read === undefined
      ? []
      : planServices(
          read,
          {
            applicationName,
            services: options,
            project: folder,
            keyFiles: [ssh.privateKeyFile, ...otherKeyFiles(ssh)],
            isProtected,
            guesses,
            catalog,
            volume: volumeSource(props),
          },
          found,
        );
  if (!defaultFixedAddress({ cluster: props.cluster }))
    for (const { service, isJob } of services) if (!isJob) reportMissingAddress(service);
  return {
    applicationName,
    folder,
    services,
    catalog,
    keepsData:
      services.some(({ imageVolumes }) => imageVolumes) ||
      membersOf(find(read?.tree, "volumes")).size > 0 ||
      services.some(({ mounts }) => mounts.some(({ kind }) => kind === ComposeMount.VOLUME)),
    hide,
    findings: () => found.all.filter((one) => !isLeftOut(one, options)),
  };
}

function volumeSource({ volume, cluster }: ComposeApplicationProps): VolumeSource {
  return volume ?? (cluster instanceof MesosCluster || cluster instanceof HostCluster ? "cluster" : "none");
}

function validateProps(scope: Construct, props: ComposeApplicationProps): void {
  validateKinds(scope, props, { required: { cluster: "object" }, optional: PROPS });
  refuseUnknown(scope, "props", props, ["cluster", ...Object.keys(PROPS)]);
  if (props.protection !== undefined) validateProtection(scope, "protection", props.protection);
  if (props.defaultsVersion !== undefined) validateDefaultsVersion(scope, props.defaultsVersion);
  validateKnown(scope, "applicationName", props.applicationName);
  for (const property of ["files", "envFiles", "profiles"] as const) {
    validateKnownList(scope, property, props[property]);
    for (const text of props[property] ?? []) validateKnown(scope, property, text);
  }
  if (props.files?.length === 0)
    throw new ValidationError(scope, `'files' must name a file, got []; write ["compose.yaml"]`);
  for (const [service, options] of Object.entries(props.services ?? {})) {
    const name = `services.${service}`;
    validateKind(scope, name, options, { kind: "object", isRequired: true });
    refuseUnknown(scope, name, options, Object.keys(OPTIONS));
    for (const [key, kind] of Object.entries(OPTIONS))
      validateKind(scope, `${name}.${key}`, options[key as keyof ComposeServiceOptions], { kind });
    if (options.replicas === 0)
      throw new ValidationError(
        scope,
        `'replicas' of ${name} must be at least 1, got 0; to leave it out, set 'skip'`,
      );
    const wrong = Object.values(options.mounts ?? {}).find(
      (kind) => !Object.values(ComposeMount).includes(kind),
    );
    if (wrong === undefined) continue;
    const got = Token.isUnresolved(wrong) ? "a token" : JSON.stringify(wrong);
    throw new ValidationError(
      scope,
      `'${name}.mounts' must have ComposeMount.VOLUME, .UPLOAD, .FILES or .NONE, got ${got}`,
    );
  }
}

function validateFiles(
  scope: Construct,
  { files = [], envFiles }: Pick<ComposeApplicationProps, "files" | "envFiles">,
  absolute: (file: string) => string,
): void {
  const refuse = (property: string, what: string, file: string) =>
    new ValidationError(
      scope,
      `'${property}' must name ${what}, got ${JSON.stringify(file)}; there is none at ${JSON.stringify(absolute(file))}`,
    );
  const isFile = (file: string) => statsOf(absolute(file))?.isDirectory() === false;
  for (const file of files)
    if (!isFile(file) && !isProjectFolder(absolute(file), envFiles?.map(absolute)))
      throw refuse("files", "files, or folders with a compose.yaml", file);
  for (const file of envFiles ?? []) if (!isFile(file)) throw refuse("envFiles", "files", file);
}

/** A misspelt name would leave a service without its additions. */
function validateNames(
  scope: Construct,
  options: Record<string, ComposeServiceOptions>,
  { tree, inactive }: ReadProject,
  hide: (text: string) => string,
): void {
  const services = membersOf(find(tree, "services"));
  const refuse = (property: string, what: string, got: string, known: readonly unknown[]) =>
    new ValidationError(
      scope,
      `'${property}' must name ${what}, got ${JSON.stringify(got)}; there are ${hide(known.join(", ")) || "none"}`,
    );
  for (const [name, { mounts = {} }] of Object.entries(options)) {
    if (inactive.includes(name)) continue;
    if (!services.has(name)) throw refuse("services", "services of the file", name, [...services.keys()]);
    const paths = entriesOf(find(services.get(name), "volumes")).map((mount) => find(mount, "target")?.value);
    const unknown = Object.keys(mounts).find((path) => !paths.includes(path));
    if (unknown !== undefined)
      throw refuse(`services.${name}.mounts`, "paths that it mounts", unknown, paths);
  }
}
