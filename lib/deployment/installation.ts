import { Fn, type LocalExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import type { TaskSpec } from "../contracts/task-spec";
import type { TaskRegistry } from "./task-registry";
import type { TaskInstallation } from "../contracts/deploy-provisioners";
import { childOf } from "../private/shared-children";
import { localProvisioner } from "../ssh/provisioner";
import { FilesAsset } from "../task/definition/files-asset";
import { definitionText } from "../task/definition/task-definition";
import type { FilesArchive } from "../task/properties/files-archive";
import type { TaskSecret } from "../task/properties/task-secret";
import { onMasters } from "./launcher-access";
import { sentSecrets } from "./terraform-secrets";
import { PASSIVE_TRIGGERS } from "../contracts/spec-record";

/** The generation always differs, and the fingerprints do on another computer, so only the other triggers may replace a resource. */
export const PRESERVE_GENERATION = { ignoreChanges: PASSIVE_TRIGGERS.map((name) => `triggers["${name}"]`) };

/** Trigger with the time of the plan. It tells the versions of a job apart. A service gets its generation from the masters. */
export function generationTrigger(): Record<string, string> {
  return { generation: Fn.formatdate("YYYYMMDDhhmmss", Fn.plantimestamp()) };
}

/** The spec, secrets and files with which a launcher installs a service or a job. */
export interface Uploads {
  readonly spec: TaskSpec;
  readonly secrets?: Record<string, TaskSecret>;
  /** The content of its `files`. */
  readonly archive?: FilesArchive;
}

/**
 * The provisioners that install a task on every launcher. If one cannot be reached, nothing changes.
 *
 * Terraform hides the output of a provisioner that gets an ephemeral value, so a separate one sends the secrets that only Terraform knows.
 *
 * @param install makes the last provisioner
 */
export function installOnLaunchers(
  scope: Construct,
  registry: TaskRegistry,
  name: string,
  { spec, secrets = {}, archive }: Uploads,
  install: (input: TaskInstallation) => LocalExecProvisioner,
): LocalExecProvisioner[] {
  const task = { ...onMasters(registry), name, owner: registry.owner };
  const sent = sentSecrets(scope, secrets);
  const last = install({
    ...task,
    ...registry.release.inputFor(name),
    spec: partsOf(definitionText(spec)),
    secretFiles: Object.entries(secrets).flatMap(([key, { _file }]) =>
      _file === undefined ? [] : [[definitionText(key), _file] as const],
    ),
    archiveFile: archive && childOf(scope, "Files", (id) => new FilesAsset(scope, id, archive)).path,
    hasHeldSecrets: sent.length > 0 || undefined,
  });
  return [...sent.map((input) => localProvisioner(scope, "stage-secrets", { ...task, ...input })), last];
}

/**
 * Cuts a text at its Terraform values. A sensitive one would hide the provisioner's output, which never has it. With `Fn` around them,
 * cdktf would warn of each value that has text around it.
 */
function partsOf(text: string): string[] {
  return text
    .split(/(\$\{TfToken\[[^\]]*\]\})/)
    .map((part, index) => (index % 2 === 0 ? part : `\${nonsensitive(sensitive(${part}))}`));
}
