import { Token } from "cdktf";
import type { Construct } from "constructs";
import { PropertyError, ValidationError } from "../errors";
import { validateNetworks, validateRouteNetworks } from "../network/cidr-checks";
import { declaredName, guestOn, ownPart } from "../private/environments";
import { TaskRegistry } from "../deployment/task-registry";
import { validateProtection } from "../task/properties/protection-checks";
import { TASK_RULES } from "../task/properties/task-rules";
import { validateDataFolders } from "../task/properties/task-volume";
import { type PropertyKinds, validateKind, validateKinds } from "../private/property-kinds";
import { isProjectFolder } from "./application-files";
import type { ComposeApplicationProps } from "./compose-application-props";
import { ComposeMount, type ComposeServiceOptions } from "./planning/compose-service-options";
import type { ReadProject } from "./reading/project";
import { entriesOf, find, membersOf } from "./reading/tree";
import { invalid, validateKnown, validateKnownList } from "../private/value-checks";
import { statsOf } from "../private/file-kind";
import { deployedIdOf } from "../private/construct-paths";

const PROPS: PropertyKinds<ComposeApplicationProps> = {
  dependsOn: "objects",
  files: "texts",
  applicationName: "text",
  services: "object",
  portCidrs: "texts",
  routeCidrs: "texts",
  volume: "object",
  volumeHost: "text",
  dataFolders: "object",
  abandonedData: "texts",
  envFiles: "texts",
  profiles: "texts",
  protection: "number",
};

/** The options of a service that are no properties of a task. */
const OWN_OPTIONS: Required<PropertyKinds<Omit<ComposeServiceOptions, keyof typeof TASK_RULES>>> = {
  skip: "flag",
  ignoreKeys: "texts",
  mounts: "object",
  plainVariables: "texts",
  restartWhenUnhealthy: "flag",
  allowConcurrentWriters: "flag",
  job: "flag",
  schedule: "text",
  timeZone: "text",
  timeLimitSec: "number",
};

const OPTIONS = [
  ...Object.entries(OWN_OPTIONS),
  ...Object.entries(TASK_RULES).map(([name, { kind }]) => [name, kind] as const),
];

const NAME = /^[a-z](?:[a-z0-9-]*[a-z0-9])?$/;

/** With `-data`, it must be the name of a volume. */
const LONGEST_NAME = 27;

/**
 * The name of an application.
 *
 * @throws ValidationError if it cannot name tasks and a volume
 */
export function applicationNameOf(scope: Construct, props: ComposeApplicationProps): string {
  const given =
    props.applicationName ??
    deployedIdOf(scope)
      .replace(/(?<=[a-z\d])(?=[A-Z])|[_ .]/g, "-")
      .toLowerCase();
  const applicationName = declaredName(scope, props.cluster, "applicationName", given);
  if (!NAME.test(applicationName) || ownPart(props.cluster, given).length > LONGEST_NAME) {
    const rule = `be at most ${LONGEST_NAME} lower-case letters, digits and hyphens that begin with a letter`;
    throw invalid(scope, "applicationName", rule, given, "set another one");
  }
  return applicationName;
}

/** @throws ValidationError if a property is of the wrong kind */
export function validateProps(scope: Construct, props: ComposeApplicationProps): void {
  validateKinds(scope, props, { required: { cluster: "object" }, optional: PROPS });
  if (props.protection !== undefined) validateProtection(scope, "protection", props.protection);
  validatePortCidrs(scope, props);
  validateRouteNetworks(scope, "routeCidrs", props.routeCidrs);
  validateKnown(scope, "applicationName", props.applicationName);
  for (const property of ["files", "envFiles", "profiles", "abandonedData"] as const) {
    validateKnownList(scope, property, props[property]);
    for (const text of props[property] ?? []) validateKnown(scope, property, text);
  }
  validateDataFolders(scope, "dataFolders", props.dataFolders ?? {});
  if (props.files?.length === 0) throw invalid(scope, "files", "name a file", [], 'write ["compose.yaml"]');
  for (const [service, options] of Object.entries(props.services ?? {})) {
    const name = `services.${service}`;
    validateKind(scope, name, options, { kind: "object", isRequired: true });
    for (const [key, kind] of OPTIONS)
      validateKind(scope, `${name}.${key}`, options[key as keyof ComposeServiceOptions], { kind });
    for (const key of ["ignoreKeys", "plainVariables"] as const)
      for (const text of options[key] ?? []) validateKnown(scope, `${name}.${key}`, text);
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

function validatePortCidrs(scope: Construct, { cluster, portCidrs }: ComposeApplicationProps): void {
  validateNetworks(scope, "portCidrs", portCidrs);
  const { routers } = TaskRegistry.of(cluster);
  if (!portCidrs?.length || routers?.options !== undefined || guestOn(cluster) !== undefined) return;
  throw new ValidationError(
    scope,
    routers === undefined
      ? "'portCidrs' must be in the stack that creates the cluster, got an imported cluster; move the application there, or use 'routes'"
      : "'portCidrs' must be on a cluster with 'router', got one without; add router: { cidrs: [] } to the cluster",
  );
}

/** @throws ValidationError if a file is missing */
export function validateFiles(
  scope: Construct,
  { files = [], envFiles }: Pick<ComposeApplicationProps, "files" | "envFiles">,
  absolute: (file: string) => string,
): void {
  const refuse = (property: string, what: string, file: string) =>
    new PropertyError(
      scope,
      property,
      `must name ${what}, got ${JSON.stringify(file)}; there is none at ${JSON.stringify(absolute(file))}`,
    );
  const isFile = (file: string) => statsOf(absolute(file))?.isDirectory() === false;
  for (const file of files)
    if (!isFile(file) && !isProjectFolder(absolute(file), envFiles?.map(absolute)))
      throw refuse("files", "files, or folders with a compose.yaml", file);
  for (const file of envFiles ?? []) if (!isFile(file)) throw refuse("envFiles", "files", file);
}

/** A misspelt name would leave a service without its additions. */
export function validateNames(
  scope: Construct,
  options: Record<string, ComposeServiceOptions>,
  { tree, inactive }: ReadProject,
  hide: (text: string) => string,
): void {
  const services = membersOf(find(tree, "services"));
  const refuse = (property: string, what: string, got: string, known: readonly unknown[]) =>
    new PropertyError(
      scope,
      property,
      `must name ${what}, got ${JSON.stringify(got)}; there are ${hide(known.join(", ")) || "none"}`,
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
