import type { LocalExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import { localScript } from "../../ssh/local-scripts";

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
  return { ...provisioner(scope, "leave", member), when: "destroy" };
}

/** Provisioner that runs after a master has joined, and allows the next master to be replaced. */
export function returnToMajority(scope: Construct, member: MajorityMember): LocalExecProvisioner {
  return provisioner(scope, "back", member);
}

function provisioner(scope: Construct, action: string, member: MajorityMember): LocalExecProvisioner {
  return {
    type: "local-exec",
    // The parent of this shell is Terraform itself.
    command: `TERRAFORM_PID=$PPID ${localScript(scope, "keep-majority")} ${action}`,
    environment: {
      CLUSTER: member.clusterName,
      MASTER: `master-${member.master}`,
      MASTER_COUNT: `${member.masterCount}`,
    },
  };
}
