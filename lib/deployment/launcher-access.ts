import type { OnMasters } from "../contracts/deploy-provisioners";
import { terraformLiteral } from "../private/terraform-literal";
import type { MesosHost } from "../ssh/mesos-host";
import type { ResolvedSshAccess } from "../ssh/ssh-access";
import { provisionerAccess } from "../ssh/provisioner";

/** The part of a `TaskRegistry` that a resource needs to run a provisioner on the masters. */
export interface LauncherAccess {
  readonly ssh: ResolvedSshAccess;
  readonly hosts: MesosHost[];
  /** Directory of the launcher's own files on the masters. */
  readonly root: string;
  readonly repair: string;
}

/** Values whose change makes a deploy install the same definition again. */
export function launcherTriggers({ hosts, repair }: LauncherAccess): Record<string, string> {
  const instances = hosts.flatMap(({ instanceId }) => instanceId ?? []);
  return {
    ...Object.fromEntries(instances.map((instanceId, index) => [`master_${index + 1}`, instanceId])),
    repair: terraformLiteral(repair),
  };
}

/** The input with which a provisioner reaches the launchers during a deploy. */
export function onMasters({ ssh, hosts, root }: LauncherAccess): OnMasters {
  return { access: provisionerAccess(ssh, hosts), root };
}
