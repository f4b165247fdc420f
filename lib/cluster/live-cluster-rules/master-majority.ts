import type { LocalExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import { atDestroy } from "../../ssh/on-destroy";
import { localProvisioner } from "../../ssh/provisioner";

/** One master of a cluster with several. */
export interface MajorityMember {
  readonly clusterName: string;
  /** Number of the master, from 1. */
  readonly master: number;
  readonly masterCount: number;
}

/**
 * Provisioner that runs before the machine of a master is destroyed. It fails a deploy that replaces so many
 * masters at once that no majority would be left. It lets a destroy of the cluster pass, and does not run for a
 * machine that is already gone.
 */
export function leaveMajority(scope: Construct, member: MajorityMember): LocalExecProvisioner {
  const { clusterName: cluster, master, masterCount } = member;
  return atDestroy(
    localProvisioner(scope, "leave-majority", { cluster, master: `master-${master}`, masterCount }),
  );
}

/** Provisioner that runs after a master has joined, and allows the next master to be replaced. */
export function returnToMajority(scope: Construct, member: MajorityMember): LocalExecProvisioner {
  return localProvisioner(scope, "return-to-majority", {
    cluster: member.clusterName,
    master: `master-${member.master}`,
  });
}
