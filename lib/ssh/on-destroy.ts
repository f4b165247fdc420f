import {
  type IResolveContext,
  type ITerraformDependable,
  Lazy,
  type LocalExecProvisioner,
  TerraformStack,
  TerraformVariable,
  Token,
} from "cdktf";
import type { Construct } from "constructs";
import type { StoredAccess } from "../contracts/provisioner-access";
import { TerraformData } from "../private/terraform-data";
import { bastionEntry, machineList } from "./host-keys";
import { hasOwnLogin, type MesosHost } from "./mesos-host";
import type { ResolvedSshAccess } from "./ssh-access";
import { machineAccess } from "./provisioner";

/** Properties for `onDestroy`. */
export interface OnDestroyProps {
  /** Machines on which the provisioners run, or an expression for their list. */
  readonly hosts: readonly MesosHost[] | string;
  readonly ssh: ResolvedSshAccess;
  /** Directory on the machines with the scripts to run there, in its folder `bin`. */
  readonly root: string;
  /** `localProvisioner`s with `storedAccess` and `stored` in their input. */
  readonly destroyProvisioners: readonly LocalExecProvisioner[];
  /** More values that the provisioners can read by `stored`. */
  readonly own?: Record<string, string>;
  /** A changed value runs the provisioners too. */
  readonly triggersReplace?: Record<string, string>;
  /** Resources that must still exist when the provisioners run. */
  readonly dependsOn?: readonly ITerraformDependable[];
  /** Provisioners that run first. */
  readonly before?: readonly LocalExecProvisioner[];
  /** Whether the machines are gone for good. If so, nothing runs. */
  readonly forget: boolean;
}

/**
 * Creates a resource that runs provisioners on machines when it is destroyed. Its input stores the login, because a provisioner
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
    provisioners: props.forget ? undefined : [...before, ...props.destroyProvisioners.map(atDestroy)],
  });
}

/** Makes a provisioner run when its resource is destroyed. */
export function atDestroy(provisioner: LocalExecProvisioner): LocalExecProvisioner {
  return { ...provisioner, when: "destroy" };
}

/** A value in the input of such a resource: `root`, or one of `own`. */
export function stored(name: string): string {
  return `\${self.output.${name}}`;
}

/** The input with which a provisioner of such a resource logs in. */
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

/** The settings of a cluster that all parts with such a resource need. */
export interface ClusterBasics extends Pick<OnDestroyProps, "ssh" | "forget"> {
  readonly clusterName: string;
}

/**
 * The input by which a destroy-time provisioner finds the private key on this computer. The state has the path of the
 * last deploy, which may have run on another one.
 *
 * Such a provisioner cannot refer to a variable. So it gets the variable's default, and the name of the environment variable that sets it.
 */
function declaredKey(scope: Construct, file: string): Pick<StoredAccess, "keyFile" | "keyVariable"> {
  if (!Token.isUnresolved(file)) return { keyFile: file };
  let variable: TerraformVariable | undefined;
  const ofVariable = (read: (variable: TerraformVariable) => string) =>
    Lazy.stringValue({
      produce: (context) => {
        variable ??= variableOf(scope, file, context);
        return variable === undefined ? "" : read(variable);
      },
    });
  return {
    keyVariable: ofVariable(({ friendlyUniqueId }) => `TF_VAR_${friendlyUniqueId}`),
    keyFile: ofVariable(({ default: path }) => (typeof path === "string" && !/[$%]/.test(path) ? path : "")),
  };
}

/** The variable that a token stands for; undefined for any other expression. */
function variableOf(
  scope: Construct,
  token: string,
  context: IResolveContext,
): TerraformVariable | undefined {
  const expression: unknown = context.resolve(token);
  return TerraformStack.of(scope)
    .node.findAll()
    .filter((node) => node instanceof TerraformVariable)
    .find(({ friendlyUniqueId }) => expression === `\${var.${friendlyUniqueId}}`);
}
