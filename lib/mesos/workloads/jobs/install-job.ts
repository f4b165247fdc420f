import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import type { Construct } from "constructs";
import type { TaskSpec } from "../../../contracts/task-spec";
import { withMetadata } from "../../../private/with-metadata";
import { ApplicationUpdate } from "../deployment/application-update";
import {
  generationTrigger,
  installOnLaunchers,
  KEEP_GENERATION,
  needsOf,
  renderSpec,
  type Uploads,
} from "../deployment/installation";
import { launcherTriggers, withLaunchers } from "../deployment/launcher-access";
import { checkHostKeys, machineList } from "../../ssh/host-keys";
import { markedSpec, specTriggers } from "../task-definitions/spec-record";
import { awaitedBy } from "../task-properties/task-link";
import { useUploads } from "../volumes/uploads/upload-users";
import type { VolumeHost } from "../volumes/volume-host";
import type { JobSpec } from "./job-spec";
import { Launcher } from "../deployment/launcher";

/**
 * Creates the resources of a job. `Version` is replaced only when the spec changes, and `Run` with it. So a new master or a repair
 * installs the job again, but neither repeats its run nor moves the time from which its schedule counts.
 *
 * @param backupAgent the agent on which it runs, if it is the job of a `VolumeBackup`
 */
export function installJob(scope: Construct, job: JobSpec, spec: TaskSpec, backupAgent?: VolumeHost): void {
  const { task, runOnDeploy } = job;
  const name = task.taskName;
  const launcher = Launcher.of(task.cluster);
  const rendered = renderSpec(scope, spec);
  const version = new NullResource(scope, "Version", {
    triggers: { ...specTriggers(spec), ...generationTrigger() },
    lifecycle: KEEP_GENERATION,
  });
  const texts = { secrets: task.secrets, archive: task.archive, ...rendered };
  const installed = new NullResource(scope, "Resource", {
    triggers: {
      version: version.id,
      generation: version.getStringAttribute("triggers.generation"),
      ...launcherTriggers(launcher),
    },
    dependsOn: [
      ...launcher.addJob(scope, task, runOnDeploy),
      ...needsOf(scope, launcher, task),
      ...(backupAgent ? [backupAgent.offered] : []),
    ],
    provisioners: installOnLaunchers(scope, launcher, name, texts, [
      "deploy-job",
      `install ${name} \${self.triggers.generation}`,
    ]),
  });
  withMetadata(installed, () => ({
    installs: { name, isJob: true, spec: markedSpec(spec).json, amendment: launcher.amendments.of(name) },
  }));
  const run = runOnDeploy ? createRun(scope, job, version, installed) : installed;
  useUploads(task, [installed, run], launcher);
  launcher.prepareFor(task, installed);
  launcher.useRole(scope, task, installed);
  launcher.policies.add(scope, task, installed);
  launcher.followed.add(spec, version);
  if (runOnDeploy) ApplicationUpdate.of(scope)?.addStep(run);
  launcher.startOrder.add(name, installed, awaitedBy(task), run);
  if (!runOnDeploy) launcher.folderImages?.order(task.image, installed, "jobs");
  if (backupAgent) createCheck(scope, job, texts, version, backupAgent);
}

/** The check of a backup is the last step, so it sees the room that the services leave, and its failure holds none of them back. */
function createCheck(
  scope: Construct,
  { task }: JobSpec,
  texts: Uploads,
  version: NullResource,
  agent: VolumeHost,
): void {
  const [name, launcher] = [task.taskName, Launcher.of(task.cluster)];
  const environment = { SSH_HOSTS: machineList([...launcher.hosts, agent.machine]) };
  const check = new NullResource(scope, "Check", {
    triggers: { version: version.id, generation: version.getStringAttribute("triggers.generation") },
    provisioners: installOnLaunchers(scope, launcher, name, { ...texts, environment }, [
      "check-backup",
      `${name} \${self.triggers.generation}`,
    ]),
  });
  launcher.startOrder.addLast(withMetadata(check, () => ({ checks: name })));
}

function createRun(
  scope: Construct,
  { task }: JobSpec,
  version: NullResource,
  installed: NullResource,
): NullResource {
  const launcher = Launcher.of(task.cluster);
  const script = withLaunchers(scope, launcher, "deploy-job", `run ${task.taskName}`);
  const environment = { ...script.environment, ...ApplicationUpdate.of(scope)?.environmentOf(task) };
  const run = new NullResource(scope, "Run", {
    triggers: { version: version.id },
    dependsOn: [installed],
    provisioners: [checkHostKeys(scope, launcher.ssh, launcher.hosts), { ...script, environment }],
  });
  return withMetadata(run, () => ({ runs: task.taskName }));
}
