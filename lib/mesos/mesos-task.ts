import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { type FileProvisioner, Fn, type ITerraformDependable, type LocalExecProvisioner } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../errors";
import { terraformLiteral } from "../private/terraform-literal";
import { checkHostKeys, sshEnvironment } from "./ssh/host-keys";
import { type Launcher, UPLOADS } from "./launcher";
import { sshConnection } from "./ssh/connection";
import { localScript } from "./ssh/local-scripts";
import type { MesosHost } from "./ssh/mesos-host";
import { definitionHash, definitionText, definitionTokens } from "./task-definitions/task-definition";
import { copyNames, taskInfo } from "./task-definitions/task-info";
import { routeSecrets, routeUpload } from "./task-definitions/route-upload";
import { SecretRights } from "./task-definitions/secret-rights";
import { warnOfLittleMemory } from "./task-properties/image-memory";
import type { TaskSecret } from "./task-properties/task-secret";
import { startsAfter } from "./task-properties/task-link";
import type { MesosTaskProps } from "./task-properties/mesos-task-props";
import { type CompleteTask, taskSpec } from "./task-properties/task-spec";

export type { MesosTaskProps } from "./task-properties/mesos-task-props";

/** A container on Mesos, started by `mesos-execute` and kept running by systemd on the masters. */
export class MesosTask extends Construct {
  /** Name of the task. */
  public readonly taskName: string;
  /**
   * Image of the task.
   *
   * @internal
   */
  public readonly _image: string;

  constructor(scope: Construct, id: string, props: MesosTaskProps) {
    super(scope, id);
    const spec = taskSpec(this, props);
    warnOfLittleMemory(this, spec);
    const launcher = props.cluster._launcher;
    const infos = copyNames(spec).map((copy) => taskInfo(spec, copy));
    const definitions = renderDefinitions(this, infos);
    const upload = routeUpload(spec);
    const routes = upload && renderDefinitions(this, [upload]);
    this.taskName = props.taskName;
    this._image = props.image;

    const resource = new NullResource(this, "Resource", {
      triggers: {
        ...triggers(launcher, definitions, definitionTokens(infos[0])),
        ...volumeTriggers(spec),
        ...(routes !== undefined && routeTriggers(routes, definitionTokens(upload))),
      },
      // The generation is the time of the plan. It always differs, so only the other triggers may replace the resource.
      lifecycle: { ignoreChanges: ['triggers["generation"]'] },
      dependsOn: [
        ...launcher.addService(this, spec),
        ...launcher.allowImage(spec),
        ...this.rights(launcher, spec),
        ...new Set(spec.volumes.flatMap(({ volume }) => volume._place.offered ?? [])),
      ],
      provisioners: provisioners(this, launcher, spec, {
        secrets: secretsText({ ...spec.secrets, ...routeSecrets(spec) }),
        routes,
        json: definitions,
      }),
    });
    const after = spec.links.filter(startsAfter).map(({ taskName }) => taskName);
    launcher.startOrder.add(spec.taskName, resource, after);
  }

  /**
   * The masters' right to read the task's secrets in AWS. If their role is not known, you must grant it yourself.
   */
  private rights({ masterRoleArn: roleArn }: Launcher, spec: CompleteTask): ITerraformDependable[] {
    const secrets = Object.values(spec.secrets).flatMap(({ _stored }) => _stored ?? []);
    if (roleArn === undefined || secrets.length === 0) return [];
    return [new SecretRights(this, "SecretRights", { roleArn, secrets }).policy];
  }
}

/**
 * Uploads the definitions to every launcher before any of them installs them: if one cannot be reached, nothing changes.
 * Then all install them at once, and the leading master waits for the task.
 *
 * @param uploads the texts to upload, by the extension of their file
 */
function provisioners(
  scope: Construct,
  { ssh, hosts, root }: Launcher,
  { taskName, startTimeoutSec }: CompleteTask,
  uploads: Readonly<Record<string, string | undefined>>,
): (FileProvisioner | LocalExecProvisioner)[] {
  const files = Object.entries(uploads).flatMap(([extension, content]) =>
    content === undefined ? [] : [{ content, destination: `${UPLOADS}/${taskName}.${extension}` }],
  );
  const upload = (machine: MesosHost): FileProvisioner[] => {
    const connection = sshConnection(ssh, machine);
    return files.map((file) => ({ type: "file", connection, ...file }));
  };
  return [
    checkHostKeys(scope, ssh, hosts),
    ...hosts.flatMap(upload),
    {
      type: "local-exec",
      command: `${localScript(scope, "start-service")} ${taskName} \${self.triggers.generation} ${startTimeoutSec}`,
      environment: { ...sshEnvironment(ssh, hosts), LAUNCHER_ROOT: root },
    },
  ];
}

/**
 * JSON object with the secrets whose values Terraform knows, by name. The values are in base64, as Mesos expects them.
 */
function secretsText(secrets: Record<string, TaskSecret>): string | undefined {
  const members = Object.entries(secrets).flatMap(([name, { _value }]) =>
    _value === undefined ? [] : `"${name}":"${Fn.sensitive(Fn.base64encode(_value))}"`,
  );
  return members.length === 0 ? undefined : `{${members.join(",")}}`;
}

/** Values whose change makes a deploy install the task again. None is a secret, an address or a path. */
function triggers(launcher: Launcher, definitions: string, tokens: string[]): Record<string, string> {
  const instances = launcher.hosts.flatMap(({ instanceId }) =>
    instanceId === undefined ? [] : [instanceId],
  );
  return {
    definition: definitionHash(definitions),
    ...Object.fromEntries(tokens.map((token, index) => [`value_${index + 1}`, token])),
    ...Object.fromEntries(instances.map((instanceId, index) => [`master_${index + 1}`, instanceId])),
    repair: terraformLiteral(launcher.repair),
    generation: Fn.formatdate("YYYYMMDDhhmmss", Fn.plantimestamp()),
  };
}

/** A task with volumes stops while their host of your own is set up again, so that deploy waits until it runs again. */
function volumeTriggers({ volumes: [first] }: CompleteTask): Record<string, string> {
  const id = first?.volume._place.instanceId;
  return id === undefined ? {} : { volume_host: id };
}

/** Other routes are installed again with the same definitions, which restarts nothing. */
function routeTriggers(routes: string, tokens: string[]): Record<string, string> {
  const values = tokens.map((token, index) => [`route_value_${index + 1}`, token] as const);
  return { routes: definitionHash(routes), ...Object.fromEntries(values) };
}

/** The definitions of all copies, one a line. */
function renderDefinitions(scope: Construct, infos: readonly object[]): string {
  try {
    return infos.map(definitionText).join("\n");
  } catch (error) {
    throw new ValidationError(scope, (error as Error).message);
  }
}
