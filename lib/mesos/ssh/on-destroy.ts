import { type ITerraformDependable, type LocalExecProvisioner, Token } from "cdktf";
import type { Construct } from "constructs";
import type { StoredAccess } from "../../contracts/step-access";
import { TerraformData } from "../../private/terraform-data";
import { declaredKey } from "./declared-key";
import { bastionEntry, declaredHosts, machineList } from "./host-keys";
import { localScript, sharingScript } from "./local-scripts";
import { hasOwnLogin, type MesosHost } from "./mesos-host";
import type { ResolvedSshAccess } from "./ssh-access";
import { machineAccess } from "./step";

/** Properties for `onDestroy`. */
export interface OnDestroyProps {
  /** Machines on which the script runs, or an expression for their list. */
  readonly hosts: readonly MesosHost[] | string;
  readonly ssh: ResolvedSshAccess;
  /** Directory on the machines with the scripts to run there, in its folder `bin`. */
  readonly root: string;
  /** The local script that logs in to the machines, and its arguments. */
  readonly command?: string;
  /** Takes the place of `command`: `localStep`s with `storedAccess` and `stored` in their input. */
  readonly steps?: readonly LocalExecProvisioner[];
  /** Whether that script shares its logins with other steps. */
  readonly sharesLogins?: boolean;
  /** More environment of that script. */
  readonly environment?: Readonly<Record<string, string>>;
  /** More values that the command can read from `self.output`. */
  readonly own?: Record<string, string>;
  /** A changed value runs the script too. */
  readonly triggersReplace?: Record<string, string>;
  /** Resources that must still exist when the script runs. */
  readonly dependsOn?: readonly ITerraformDependable[];
  /** Provisioners that run before the script. */
  readonly before?: readonly LocalExecProvisioner[];
  /** Whether the machines are gone for good. If so, nothing runs. */
  readonly forget: boolean;
}

/**
 * Creates a resource that runs a script on machines when it is destroyed. Its input keeps the login, because a provisioner
 * can then read nothing else.
 */
export function onDestroy(scope: Construct, id: string, props: OnDestroyProps): TerraformData {
  const { ssh, before = [] } = props;
  return new TerraformData(scope, id, {
    triggersReplace: props.triggersReplace,
    input: {
      ...props.own,
      hosts: typeof props.hosts === "string" ? props.hosts : machineList(props.hosts),
      user: ssh.user,
      port: ssh.port,
      key_file: ssh.privateKeyFile,
      bastion: bastionEntry(ssh),
      bastion_port: ssh.bastionPort,
      root: props.root,
    },
    dependsOn: [...(props.dependsOn ?? [])],
    provisioners: props.forget
      ? undefined
      : [...before, ...(props.steps?.map(atDestroy) ?? [destroyStep(scope, props)])],
  });
}

/** Makes a step run when its resource is destroyed. */
export function atDestroy(step: LocalExecProvisioner): LocalExecProvisioner {
  return { ...step, when: "destroy" };
}

/** A value in the input of such a resource: `root`, or one of `own`. */
export function stored(name: string): string {
  return `\${self.output.${name}}`;
}

/** The input with which a step of such a resource logs in. */
export function storedAccess(scope: Construct, ssh: ResolvedSshAccess): StoredAccess {
  const key = declaredKey(scope, ssh.privateKeyFile);
  const hosts = ssh.hosts
    ?.filter(hasOwnLogin)
    .map((machine) => ({ ...machineAccess(machine), record: undefined }))
    .filter((machine) => !Object.values(machine).some(Token.isUnresolved));
  return {
    stored: {
      hosts: stored("hosts"),
      user: stored("user"),
      port: stored("port"),
      key_file: stored("key_file"),
      bastion: stored("bastion"),
      bastion_port: stored("bastion_port"),
    },
    keyFile: key.SSH_KEY_DECLARED,
    keyVariable: key.SSH_KEY_VARIABLE,
    hosts,
    gone: ssh.gone,
  };
}

type StepProps = Pick<OnDestroyProps, "ssh" | "command" | "sharesLogins" | "environment">;

/** A provisioner for such a resource, which logs in with its input. */
export function destroyStep(scope: Construct, props: StepProps): LocalExecProvisioner {
  const { ssh } = props;
  return {
    type: "local-exec",
    when: "destroy",
    command: localCommand(scope, props),
    environment: {
      ...(ssh.gone?.length ? { GONE_HOSTS: ssh.gone.join(" ") } : {}),
      ...props.environment,
      SSH_HOSTS: "${self.output.hosts}",
      SSH_USER: "${self.output.user}",
      SSH_PORT: "${self.output.port}",
      SSH_KEY_FILE: "${self.output.key_file}",
      ...declaredKey(scope, ssh.privateKeyFile),
      ...declaredHosts(ssh),
      SSH_BASTION: "${self.output.bastion}",
      SSH_BASTION_PORT: "${self.output.bastion_port}",
      LAUNCHER_ROOT: "${self.output.root}",
    },
  };
}

function localCommand(scope: Construct, { command = "", sharesLogins }: StepProps): string {
  const [script = "", ...args] = command.split(" ");
  return [(sharesLogins ? sharingScript : localScript)(scope, script), ...args].join(" ");
}
