import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Annotations, type ITerraformDependable, Lazy, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { type LauncherAccess, onMasters } from "./launcher-access";
import type { Owner } from "../contracts/owner";
import { localProvisioner } from "../ssh/provisioner";
import type { Access, Origin, Policy, PolicyLink } from "../contracts/policy-format";
import { ClusterAccess, Protection } from "../task/properties/protection-options";
import { PortProtocol } from "../task/properties/published-port";
import type { TaskLink } from "../task/properties/task-link";
import type { TaskSettings } from "../task/properties/task-rules";
import { type PolicyHolder, unlinkedNames } from "./unlinked-names";
import { atSynth } from "../private/synth-output";
import { Preparations } from "./preparations";

const MODES = {
  [Protection.OFF]: undefined,
  [Protection.REPORT]: "report",
  [Protection.ENFORCE]: "enforce",
} as const;

const ACCESS: Readonly<Record<ClusterAccess, Access>> = {
  [ClusterAccess.ROUTES]: "routes",
  [ClusterAccess.METRICS]: "metrics",
  [ClusterAccess.MACHINES]: "machines",
};

/**
 * The connections that the tasks and jobs of a stack may open. Launchers get them with the amendments, before any task changes. A stack that
 * neither protects a task nor links to another stack declares nothing.
 */
export class TaskPolicies {
  private readonly specs = new Map<string, TaskSettings>();
  private readonly scopes = new Map<string, Construct>();
  private readonly origins = new Map<string, Origin>();
  private readonly offline = new Set<string>();
  private readonly internalLinks = new Map<string, readonly TaskLink[]>();
  /** The resources for which the cleanup of links waits, once there is one. */
  private readonly installs = new Preparations();
  private linkCleanup?: NullResource;

  constructor(private readonly launcher: Construct & LauncherAccess & { readonly owner: Owner }) {
    atSynth(launcher, () => this.warn());
  }

  /** @param resource the one that installs the task */
  public add(scope: Construct, spec: TaskSettings, resource: ITerraformDependable): void {
    const { taskName, protection, links, networks = [] } = spec;
    this.specs.set(taskName, spec);
    this.scopes.set(taskName, scope);
    if (
      protection !== Protection.OFF ||
      networks.length > 0 ||
      links.some(({ inOtherStack }) => inOtherStack)
    )
      this.installs.addDependent((this.linkCleanup ??= this.createLinkCleanup()));
    this.retainLinksUntil(resource);
  }

  /** Whether a resource follows all tasks. */
  public get hasLinkCleanup(): boolean {
    return this.linkCleanup !== undefined;
  }

  /** Keeps the links that a deploy removes open until a resource exists, because the old versions of tasks may run until then. */
  public retainLinksUntil(resource: ITerraformDependable): void {
    this.installs.add(resource);
  }

  /** Makes a task part of the cluster itself. Its links are not checked, and may name tasks of any stack. */
  public setInternal(taskName: string, links: readonly TaskLink[]): void {
    this.internalLinks.set(taskName, links);
  }

  /** Notes that a construct declares a task for the user, so that advice names the properties of that construct. */
  public setOrigin(taskName: string, origin: Origin): void {
    this.origins.set(taskName, origin);
  }

  /** Keeps a task with `Protection.ENFORCE` from connecting to anything outside the cluster. */
  public setOffline(taskName: string): void {
    this.offline.add(taskName);
  }

  /** The policy of a task or a job, unless it is empty. The order of its lists does not change it. */
  public of(taskName: string): Policy | undefined {
    const [spec, internal] = [this.specs.get(taskName), this.internalLinks.get(taskName)];
    if (spec === undefined || (this.linkCleanup === undefined && internal === undefined)) return undefined;
    const mode = MODES[spec.protection];
    const links = listed([...spec.links, ...(internal ?? [])].map(policyLink));
    const networks = listed((spec.networks ?? []).map((name) => `${spec.application}/${name}`));
    const origin = this.linkCleanup && this.origins.get(taskName);
    if ([mode, links, networks, internal, origin].every((part) => part === undefined)) return undefined;
    return {
      mode,
      links,
      networks,
      access: mode && listed((spec.clusterAccess ?? []).map((one) => ACCESS[one])),
      hostPorts: mode && listed(spec.hostPorts),
      isOffline: this.offline.has(taskName) || undefined,
      isInternal: internal && true,
      keepsFormer: this.linkCleanup && true,
      stack: this.linkCleanup && TerraformStack.of(this.launcher).node.id,
      origin,
    };
  }

  /** A rehearsal shows a forgotten link only if the task tries that connection. */
  private warn(): void {
    if (this.linkCleanup === undefined) return;
    const holders = new Map<string, PolicyHolder>();
    for (const [name, spec] of this.specs) holders.set(name, { spec, policy: this.of(name) ?? {} });
    for (const [name, holder] of holders) {
      // Prometheus has the names of all tasks, but only counts the addresses of most.
      if (this.internalLinks.has(name) && !this.origins.has(name)) continue;
      for (const warning of unlinkedNames(holder, (other) => holders.get(other)))
        Annotations.of(this.scopes.get(name) as Construct).addWarning(warning);
    }
  }

  /** Closes the links that a deploy has removed, once it has updated all tasks. Its trigger is no hash, so that a plan can show what changes. */
  private createLinkCleanup(): NullResource {
    const { launcher } = this;
    const recorded = (name: string) => {
      const { mode, links, networks, access, isOffline } = this.of(name) ?? {};
      return [name, { mode, links, networks, access, isOffline }];
    };
    const policies = () => JSON.stringify([...this.specs.keys()].sort().map(recorded));
    return new NullResource(launcher, "Links", {
      triggers: { policies: Lazy.stringValue({ produce: policies }) },
      provisioners: [
        localProvisioner(launcher, "drop-former-links", { ...onMasters(launcher), owner: launcher.owner }),
      ],
    });
  }
}

function policyLink({ taskName, port, protocol }: TaskLink): PolicyLink {
  return { to: taskName, protocol: protocol === PortProtocol.UDP ? "udp" : "tcp", port };
}

/** Sorted and without duplicates; undefined if there are none. */
function listed<Item>(items: readonly Item[]): Item[] | undefined {
  const texts = [...new Set(items.map((item) => JSON.stringify(item)))].sort();
  return texts.length === 0 ? undefined : texts.map((text) => JSON.parse(text) as Item);
}
