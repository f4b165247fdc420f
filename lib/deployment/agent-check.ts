import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import type { ITerraformDependable, TerraformResource } from "cdktf";
import type { Construct } from "constructs";
import { FORMAT_RESOURCE } from "../contracts/format";
import { preserveAttribute } from "../private/preserved-value";
import { localProvisioner } from "../ssh/provisioner";
import { type LauncherAccess, onMasters } from "./launcher-access";
import { waitFor } from "./preparations";

/** The part of a `TaskRegistry` that the check needs. */
interface CheckingRegistry extends Construct, LauncherAccess {
  readonly isPlainMesos: boolean;
  readonly isPlainByDefault: boolean;
  /** The resources that exist once the agents have joined and the masters have the launcher. */
  readonly files: { upload(): ITerraformDependable[] };
}

/**
 * Stops a deploy before it uploads files or installs any service or job, if no agent offers the resource of the format, which every
 * task asks for. It names the agents that lack it. The agents of a plain Mesos, or of a cluster without tasks, are not checked.
 */
export class AgentCheck {
  private check?: NullResource;

  constructor(private readonly registry: CheckingRegistry) {}

  /** Makes a resource wait until the check has passed. */
  public addDependent(resource: TerraformResource): void {
    const { registry } = this;
    if (registry.isPlainByDefault) this.check ??= refuseOwnAgents(registry);
    else if (registry.isPlainMesos) return;
    this.check ??= new NullResource(registry, "AgentCheck", {
      triggers: { needs: FORMAT_RESOURCE },
      dependsOn: registry.files.upload(),
      provisioners: [localProvisioner(registry, "check-agents", onMasters(registry))],
    });
    waitFor(resource, this.check);
  }

  /** Makes the check, and so its dependents, wait until a resource exists. Call it after `addDependent`. */
  public follow(earlier: ITerraformDependable): void {
    if (this.check !== undefined) waitFor(this.check, earlier);
  }
}

/** Takes the address of the check. If the state has passed that, the agents are ours, and the plan must not treat them as plain ones. */
function refuseOwnAgents(registry: CheckingRegistry): NullResource {
  const record = new NullResource(registry, "AgentCheck", { triggers: { needs: "nothing" } });
  const refusal =
    `${registry.node.scope?.node.path}: cdktf-mesos has set up this cluster, but Protection.OFF implies 'plainMesos', with which its ` +
    "tasks would run as root. Nothing was changed. Add this to MesosCluster.fromAttributes:\n\n  plainMesos: false,";
  preserveAttribute(record, 'triggers["needs"]', '"nothing"', () => refusal);
  return record;
}
