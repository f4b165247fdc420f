import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import type { Construct } from "constructs";
import type { TaskSpec } from "../../contracts/task-spec";
import { withMetadata } from "../../private/with-metadata";
import { ApplicationUpdate } from "../../deployment/application-update";
import {
  generationTrigger,
  installOnLaunchers,
  PRESERVE_GENERATION,
  type Uploads,
} from "../../deployment/installation";
import { launcherTriggers, onMasters } from "../../deployment/launcher-access";
import { localProvisioner, provisionerAccess } from "../../ssh/provisioner";
import { markedSpec, withLazyTexts } from "../../task/definition/spec-record";
import { mountedUploads } from "../../task/volumes/uploads/upload-users";
import type { VolumeHost } from "../../task/volumes/volume-host";
import type { JobSpec } from "./job-spec";
import { connectTask, declareTask, updateTask, versionTriggers } from "../../deployment/task-registration";
import { TaskRegistry } from "../../deployment/task-registry";
import { preservePath } from "../../private/rename-guard";

type Backup = { readonly agent: VolumeHost; readonly folder: string };

const GENERATION = "${self.triggers.generation}";

/**
 * Creates the resources of a job. `Version` is replaced only when the spec changes, and `Run` with it. So a new master or a repair
 * installs the job again, but neither repeats its run nor moves the time from which its schedule counts.
 *
 * @param backup the agent and the folder of its volume, if it is the job of a `VolumeBackup`
 * @returns a function that gives it another spec, after its variables have changed
 */
export function installJob(
  scope: Construct,
  job: JobSpec,
  spec: TaskSpec,
  backup?: Backup,
): (spec: TaskSpec) => void {
  const { task, runOnDeploy } = job;
  const name = task.taskName;
  const registry = TaskRegistry.of(task.cluster);
  // An application keeps its own path.
  if (ApplicationUpdate.of(scope) === undefined) preservePath(scope, [`job ${name}`]);
  const version = new NullResource(scope, "Version", {
    triggers: { ...versionTriggers(scope, task, spec), ...generationTrigger() },
    lifecycle: PRESERVE_GENERATION,
  });
  const texts = () => ({ secrets: task.secrets, archive: task.archive, spec });
  const installation = () =>
    installOnLaunchers(scope, registry, name, texts(), (input) =>
      localProvisioner(scope, "install-job", { ...input, generation: GENERATION }),
    );
  const installed = new NullResource(scope, "Resource", {
    triggers: {
      version: version.id,
      generation: version.getStringAttribute("triggers.generation"),
      ...launcherTriggers(registry),
    },
    dependsOn: [...declareTask(scope, task, runOnDeploy), ...(backup ? [backup.agent.offered] : [])],
    provisioners: installation(),
  });
  const json = () => markedSpec(withLazyTexts(scope, spec)).json;
  withMetadata(installed, () => ({
    installs: { name, isJob: true, spec: json(), amendment: registry.amendments.of(name) },
    backsUp: backup?.folder,
  }));
  const run = runOnDeploy ? createRun(scope, job, version, installed) : installed;
  connectTask(scope, task, spec, { installed, version, done: run });
  if (runOnDeploy) ApplicationUpdate.of(scope)?.addResource(run);
  if (!runOnDeploy) registry.folderImages?.order(task.image, installed, "jobs");
  if (backup) createCheck(scope, job, texts(), version, backup.agent);
  return (changed) => {
    spec = changed;
    installed.provisioners = installation();
    updateTask(scope, task, spec, { installed, version });
  };
}

/** The check of a backup comes last, so it sees the capacity that the services leave, and its failure blocks none of them. */
function createCheck(
  scope: Construct,
  { task }: JobSpec,
  texts: Uploads,
  version: NullResource,
  agent: VolumeHost,
): void {
  const [name, registry] = [task.taskName, TaskRegistry.of(task.cluster)];
  const check = new NullResource(scope, "Check", {
    triggers: { version: version.id, generation: version.getStringAttribute("triggers.generation") },
    provisioners: installOnLaunchers(scope, registry, name, texts, (input) =>
      localProvisioner(scope, "check-backup", {
        ...input,
        generation: GENERATION,
        agent: provisionerAccess(registry.ssh, [agent.machine]),
      }),
    ),
  });
  registry.startOrder.all.addDependent(withMetadata(check, () => ({ checks: name })));
}

function createRun(
  scope: Construct,
  { task }: JobSpec,
  version: NullResource,
  installed: NullResource,
): NullResource {
  const registry = TaskRegistry.of(task.cluster);
  const input = {
    ...onMasters(registry),
    ...registry.release.inputFor(task.taskName),
    name: task.taskName,
    uploads: mountedUploads(task),
  };
  const whole = ApplicationUpdate.of(scope);
  const run = new NullResource(scope, "Run", {
    triggers: { version: version.id },
    dependsOn: [installed],
    provisioners: [
      localProvisioner(scope, "run-job", () => ({ ...input, application: whole?.inputFor(task) })),
    ],
  });
  return withMetadata(run, () => ({ runs: task.taskName }));
}
