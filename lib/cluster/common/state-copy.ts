import { Aspects, TerraformElement, TerraformStack, Token } from "cdktf";
import type { Construct } from "constructs";
import { localBackendOf, WORKSPACES } from "../../private/local-state";
import { machineList } from "../../ssh/host-keys";
import { writeCopySettings } from "../../ssh/provisioner-files";
import { instanceIdOf, type MesosHost } from "../../ssh/mesos-host";
import { machineAccess } from "../../ssh/provisioner";
import { type TaskRegistry, registriesIn } from "../../deployment/task-registry";

/** Records which states the masters store a copy of: in a comment for commands, and in a file of each stack for provisioners. */
export class StateCopy extends TerraformElement {
  /** @param masters those that may be contacted */
  constructor(
    private readonly cluster: Construct,
    id: string,
    private readonly registry: TaskRegistry,
    private readonly masters: readonly MesosHost[],
    private readonly traits: { readonly hasOwnSecret?: boolean; readonly isOnAws?: true },
  ) {
    super(cluster, id);
    Aspects.of(this).add({ visit: () => this.stacks().forEach((stack) => this.writeFile(stack)) });
  }

  public override toTerraform(): object {
    if (this.stacks().length === 0) return {};
    // client/cluster/state-copy/declared-clusters.ts reads it
    const comment = {
      stacks: this.stacks().map(({ node }) => node.id),
      masters: this.masters.map(instanceIdOf),
      ...this.traits,
    };
    return { "//": { mesos_copies: { [this.cluster.node.path]: comment } } };
  }

  /** A stack that reads the masters from a state, like that of the demo shop, has only the cluster's name in common with it. */
  private stacks(): TerraformStack[] {
    const { registry } = this;
    // On AWS, the commands find the masters only in the local state of the cluster's own stack.
    if (this.traits.isOnAws && localBackendOf(TerraformStack.of(registry)) === undefined) return [];
    const named = registriesIn(this.node.root).filter((one) => one.clusterName === registry.clusterName);
    const isUnique = named.filter(({ agents }) => agents.members !== undefined).length === 1;
    const users = isUnique ? named : registry.inOtherStacks;
    return [...new Set([registry, ...users].map((one) => TerraformStack.of(one)))];
  }

  private writeFile(stack: TerraformStack): void {
    const [backend, registries] = [localBackendOf(stack), registriesIn(stack)];
    const masters = machineList(this.masters);
    if (backend === undefined || masters === "") return;
    const isKnown = registries.every((one) => one === this.registry) && !Token.isUnresolved(masters);
    const settings = {
      stack: stack.node.id,
      stateFile: backend.path ?? "terraform.tfstate",
      workspaces: backend.workspace_dir ?? WORKSPACES,
      clusters: registries.map(({ clusterName }) => clusterName),
      masters: isKnown ? this.masters.map(machineAccess) : undefined,
      isOnAws: this.traits.isOnAws,
    };
    writeCopySettings(stack, settings);
  }
}
