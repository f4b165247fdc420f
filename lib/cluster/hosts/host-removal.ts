import type { ITerraformDependable, LocalExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import { preserveAttribute } from "../../private/preserved-value";
import type { TerraformData } from "../../private/terraform-data";
import { withMetadata } from "../../private/with-metadata";
import { machineList } from "../../ssh/host-keys";
import { onDestroy, type OnDestroyProps, stored, storedAccess } from "../../ssh/on-destroy";
import type { ResolvedSshAccess } from "../../ssh/ssh-access";
import { localProvisioner } from "../../ssh/provisioner";
import type { PlannedHost } from "./cluster-host";

/** Directory of the nodes' own files. */
export const ROOT = "/opt/cdktf-mesos";

/** Properties that all hosts have in common. */
export interface HostRemovalProps {
  /** With it, a node of another cluster is spared. */
  readonly clusterName?: string;
  /** Condition that is false if the state did not record the name at the setup. The cluster may have had another one then. */
  readonly isNew?: string;
  readonly ssh: ResolvedSshAccess;
  /** Resources that must still exist when a host is cleaned. */
  readonly dependsOn: readonly ITerraformDependable[];
  /** Whether the hosts are gone for good. If so, a destroy does not contact them. */
  readonly forget: boolean;
  /** Addresses of hosts that do not come back. */
  readonly gone: readonly string[];
}

/**
 * Creates a resource that cleans a master when it is replaced or destroyed.
 *
 * @param before provisioners that run before that
 */
export function removeMaster(
  scope: Construct,
  id: string,
  host: PlannedHost,
  before: readonly LocalExecProvisioner[],
  props: HostRemovalProps,
): TerraformData {
  return cleaning(scope, id, props, {
    hosts: machineList([host.machine]),
    before,
    triggersReplace: { instance_id: host.instanceId },
  });
}

/**
 * Creates a resource that cleans an agent when it leaves the list, or is replaced or destroyed. It is one resource with a key for each
 * agent, because Terraform runs no provisioner of a block that has left the configuration.
 *
 * @see https://developer.hashicorp.com/terraform/language/resources/provisioners/syntax#destroy-time-provisioners
 */
export function removeAgents(
  scope: Construct,
  id: string,
  hosts: readonly PlannedHost[],
  props: HostRemovalProps,
): TerraformData {
  const removal = cleaning(scope, id, props, {
    hosts: "${each.value.machine}",
    triggersReplace: { instance_id: "${each.value.instance_id}" },
  });
  const members = hosts.map(
    (host) => [host.id, { machine: machineList([host.machine]), instance_id: host.instanceId }] as const,
  );
  removal.addOverride("for_each", Object.fromEntries(members));
  return removal;
}

/** Creates a resource that cleans hosts. A node keeps the name that its cluster had at the setup, so the state does too. */
function cleaning(
  scope: Construct,
  id: string,
  { clusterName = "", isNew = "true", gone, ...props }: HostRemovalProps,
  more: Pick<OnDestroyProps, "hosts" | "before" | "triggersReplace">,
): TerraformData {
  const cluster = `${clusterName}%{ if !${isNew} } UNKNOWN%{ endif }`;
  const removal = onDestroy(scope, id, {
    ...props,
    ...more,
    root: ROOT,
    own: { cluster },
    destroyProvisioners: [
      localProvisioner(scope, "clean-host", {
        access: storedAccess(scope, { ...props.ssh, gone }),
        root: stored("root"),
        clusters: clusterName && `${clusterName} \${try(self.output.cluster, "UNKNOWN")}`,
      }),
    ],
  });
  if (!props.forget) withMetadata(removal, () => ({ removes: { kind: "host", gone } }));
  preserveAttribute(removal, "input.cluster", JSON.stringify(clusterName));
  return removal;
}
