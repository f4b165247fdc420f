import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { nodesOf } from "../../machine/setup/machine-roles";
import { onNode, remote } from "../../ssh/connection";
import type { PlannedHost } from "./cluster-host";
import { ROOT } from "./host-removal";
import { type HostPlan } from "./host-plan";

/** Properties for `HostPeers`. */
export interface HostPeersProps extends Pick<HostPlan, "masters" | "agents" | "ssh"> {
  /** Resources that exist once all masters have joined. */
  readonly joined: readonly ITerraformDependable[];
}

/** Addresses of the other masters, to which the Weave router of a host connects. */
export function weavePeers(masters: readonly PlannedHost[], host: PlannedHost): string {
  return masters
    .filter(({ id }) => id !== host.id)
    .map(({ address }) => address)
    .join(" ");
}

/**
 * Writes the masters' addresses to all hosts when a master has moved, or another host has taken its place. Otherwise, a host would still look for
 * the old master after its next boot.
 */
export class HostPeers extends Construct {
  constructor(scope: Construct, id: string, { masters, agents, ssh, joined }: HostPeersProps) {
    super(scope, id);
    for (const host of nodesOf({ masters, agents })) {
      const peers = weavePeers(masters, host);
      if (peers === "") continue;
      new NullResource(this, host.id, {
        triggers: { peers, instance_id: host.instanceId },
        dependsOn: [...joined],
        provisioners: onNode(this, ssh, host.machine, [remote(...connect(peers))]),
      });
    }
  }
}

/** Commands that store the peers for the next boot, and connect a running router to them. */
function connect(peers: string): string[] {
  return [
    `sudo sed -i 's/^WEAVE_PEERS=.*/WEAVE_PEERS="${peers}"/' /etc/cdktf-mesos/node.env`,
    `if systemctl --quiet is-active weave.service; then sudo ${ROOT}/bin/node-weave connect ${peers}; fi`,
  ];
}
