/**
 * Finds the services and jobs whose move between stacks was undone or abandoned halfway, and the services that were scaled by hand.
 * No Terraform state shows that, so it asks the masters, even for a stack without changes.
 */
import { clusterOf } from "../../client/cluster/deployed-cluster";
import { leftRemark } from "../../client/cluster/left-tasks";
import { ownOutputs, type StackOutputs } from "../../client/cluster/outputs/cluster-outputs";
import { outputsInLocalState } from "../../client/stacks/local-state";
import { hasStack, readStack, stackFolder } from "../../client/stacks/stack-files";
import type { Block } from "../../client/stacks/template";
import { progress } from "../../client/terminal/print";
import { shellWord } from "../../lib/contracts/shell-word";
import { deployedClusters } from "./deployed-clusters";
import { canLogInEarly } from "./early-login";
import type { Session } from "./session";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import { type Change, changesOf, resourcesOf, stopsTasks, uploadsAmendments } from "./summary/changes";
import type { DeclarationsByCluster, Declarations } from "./summary/declarations";
import { queryCluster } from "./summary/masters";
import { leftBy } from "./summary/moves";
import { scaledByHand } from "./summary/scales";
import { installedIn, stoppedBy } from "./summary/tasks";

/** The resources of each stack of a program. */
export type Program = ReadonlyMap<string, readonly Change[]>;

/** The unfinished moves of one `deploy` or `diff`. */
export class UnfinishedMoves {
  private readonly program: Program;
  /** By cluster and task. */
  private readonly warnings = new Map<string, string>();
  private readonly stopped = new Set<string>();
  /** The responses, by the masters that were queried. */
  private readonly cache = new Map<string, Promise<Declarations | undefined>>();

  constructor(private readonly session: Pick<Session, "project" | "all" | "stop">) {
    this.program = new Map(
      session.all.flatMap(({ name }) => {
        const folder = stackFolder(session.project, name);
        return hasStack(folder) ? [[name, resourcesOf(readStack(folder))] as const] : [];
      }),
    );
  }

  /** The resources to replace, so that a stack takes back its tasks, and gives them the declared number of replicas. */
  public async toReplace(planned: PlannedStack): Promise<string[]> {
    const responses = await this.query(planned);
    if (responses.size === 0) return [];
    const changes = changesOf(planned.plan ?? {}, planned.template);
    const scaled = scaledByHand(this.program.get(planned.name) ?? [], responses, changes);
    // Nothing moves in a program with one stack.
    if (this.program.size === 1) return scaled;
    for (const change of changes)
      if (change.action === "destroy") this.stopped.add(`${change.cluster}/${stoppedBy(change)}`);
    for (const { cluster = "", name, stack } of abandoned(this.program, responses)) {
      const options = ` --stack ${shellWord(planned.name)} --cluster ${shellWord(cluster)}`;
      this.warnings.set(`${cluster}/${name}`, leftRemark(name, stack, options));
    }
    return [...toTakeBack(planned.name, this.program, responses, changes), ...scaled];
  }

  /** Forgets the masters' responses, after an apply. */
  public changed(): void {
    this.cache.clear();
  }

  /** Names the tasks that no stack owns or declares. It does not stop them: another program may be about to take them over. */
  public warn(): void {
    for (const [key, text] of this.warnings) if (!this.stopped.has(key)) progress(`warning: ${text}`);
  }

  /** Begins to ask the masters in a stack's local state, so that they answer while Terraform plans. */
  public prefetch({ name, folder }: Pick<PlannedStack, "name" | "folder">): void {
    const used = this.clustersOf(name);
    if (used.length === 0) return;
    try {
      for (const output of ownOutputs((outputsInLocalState(folder) ?? {}) as StackOutputs))
        if (used.includes(output.name) && canLogInEarly(clusterOf(output, folder)))
          void this.queryOnce(output, folder);
    } catch {
      // The plan reports a damaged state.
    }
  }

  /** Asks the masters of a cluster, unless they were asked since the last apply. */
  public readonly queryOnce: typeof queryCluster = (output, folder) => {
    const masters = output.masters.map(({ host, instance_id: id }) => [host, id]);
    const key = JSON.stringify([output.name, masters, output.bastion]);
    const response = this.cache.get(key) ?? queryCluster(output, folder);
    this.cache.set(key, response);
    return response;
  };

  private async query({ name, folder, plan }: PlannedStack): Promise<DeclarationsByCluster> {
    const used = this.clustersOf(name);
    if (used.length === 0) return new Map();
    const clusters = await deployedClusters({ folder, plan }, this.session.stop.signal);
    const responses = clusters
      .filter((output) => used.includes(output.name))
      .map(async (output) => [output.name, await this.queryOnce(output, folder)] as const);
    return new Map(await Promise.all(responses));
  }

  private clustersOf(stack: string): (string | undefined)[] {
    return (this.program.get(stack) ?? []).filter(stopsTasks).map(({ cluster }) => cluster);
  }
}

/**
 * The addresses to replace, so that a stack installs those of its tasks again that another stack has installed and no longer declares.
 *
 * @param changes the stack's plan so far
 */
export function toTakeBack(
  stack: string,
  program: Program,
  responses: DeclarationsByCluster,
  changes: readonly Change[],
): string[] {
  const planned = installedIn(changes);
  const resources = (program.get(stack) ?? []).filter(({ address }) => !planned.has(address));
  const tasks = resources.filter((resource) => {
    const [name, { cluster }] = [resource.metadata.installs?.name, resource];
    if (name === undefined) return false;
    const others = (responses.get(cluster)?.get(name)?.owners ?? []).filter((one) => one.stack !== stack);
    const hasGivenUp = (claim: (typeof others)[number]) =>
      program.has(claim.stack) ? !declares(program.get(claim.stack), cluster, name) : claim.hasLeft;
    return others.length > 0 && others.every(hasGivenUp);
  });
  // The other stack has also replaced their amendments, which hold their protection.
  const amendments = resources.filter(
    (one) =>
      tasks.some(({ cluster }) => cluster === one.cluster) &&
      (uploadsAmendments(one) || "policies" in ((one.block?.triggers ?? {}) as Block)),
  );
  return [...tasks, ...amendments].map(({ address }) => address);
}

/** The tasks that have left a stack, and that no stack of the program declares. */
export function abandoned(
  program: Program,
  responses: DeclarationsByCluster,
): { cluster?: string; name: string; stack: string }[] {
  return [...responses].flatMap(([cluster, declarations]) =>
    [...(declarations?.values() ?? [])].flatMap((declaration) => {
      const [{ name }, stack] = [declaration, leftBy(declaration)];
      if (stack === undefined || [...program.values()].some((one) => declares(one, cluster, name))) return [];
      return { cluster, name, stack };
    }),
  );
}

function declares(
  resources: readonly Change[] | undefined,
  cluster: string | undefined,
  name: string,
): boolean {
  return (resources ?? []).some((one) => one.cluster === cluster && one.metadata.installs?.name === name);
}
