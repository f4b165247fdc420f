import { type ITerraformDependable, type LocalExecProvisioner, Token } from "cdktf";
import type { Construct } from "constructs";
import type { StoredAccess } from "../../contracts/step-access";
import { TerraformData } from "../../private/terraform-data";
import { declaredKey } from "./declared-key";
import { bastionEntry, machineList } from "./host-keys";
import { hasOwnLogin, type MesosHost } from "./mesos-host";
import type { ResolvedSshAccess } from "./ssh-access";
import { machineAccess } from "./step";

/** Properties for `onDestroy`. */
export interface OnDestroyProps {
  /** Machines on which the steps run, or an expression for their list. */
  readonly hosts: readonly MesosHost[] | string;
  readonly ssh: ResolvedSshAccess;
  /** Directory on the machines with the scripts to run there, in its folder `bin`. */
  readonly root: string;
  /** `localStep`s with `storedAccess` and `stored` in their input. */
  readonly steps: readonly LocalExecProvisioner[];
  /** More values that the steps can read by `stored`. */
  readonly own?: Record<string, string>;
  /** A changed value runs the steps too. */
  readonly triggersReplace?: Record<string, string>;
  /** Resources that must still exist when the steps run. */
  readonly dependsOn?: readonly ITerraformDependable[];
  /** Provisioners that run before the steps. */
  readonly before?: readonly LocalExecProvisioner[];
  /** Whether the machines are gone for good. If so, nothing runs. */
  readonly forget: boolean;
}

/**
 * Creates a resource that runs steps on machines when it is destroyed. Its input keeps the login, because a provisioner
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
    provisioners: props.forget ? undefined : [...before, ...props.steps.map(atDestroy)],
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
    ...declaredKey(scope, ssh.privateKeyFile),
    hosts,
    gone: ssh.gone,
  };
}
