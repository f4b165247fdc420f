import { clusterOf, type DeployedCluster } from "../../client/cluster/deployed-cluster";
import { withMachineNames } from "../../client/cluster/machine-names";
import { mastersOf } from "../../client/cluster/launcher";
import { withKeyAgents } from "../../client/cluster/ssh/key-agent";
import { progress } from "../../client/terminal/print";
import { printable } from "../../client/terminal/text";
import { provisionerEventIn } from "../../client/terraform/apply-line";
import { deployedClusters } from "./deployed-clusters";
import { type DeployedStack, unchangedIn } from "./service-check";

/** Warns at the end of a deploy of jobs for which the services leave no capacity. Only the masters know all sizes, and all projects. */
export class JobCapacity {
  /** Whether a master has warned during the deploy. That job may belong to another stack. */
  private hasHeard = false;
  private stopsBackup = false;

  /** Takes a line of the output of an apply. */
  public hear(line: string): void {
    this.hasHeard ||= provisionerEventIn(line)?.lacksRoom === true;
  }

  /** @throws Error if one of them is a scheduled backup. Masters that do not answer are no error, because the deploy has succeeded */
  public async warn(stacks: readonly DeployedStack[], signal: AbortSignal): Promise<void> {
    const lines: string[] = [];
    const failure = ({ message }: Error) => [`the capacity for jobs could not be checked: ${message}`];
    for (const stack of stacks) lines.push(...(await this.check(stack, signal).catch(failure)));
    if (signal.aborted) return;
    for (const line of new Set(lines)) progress(`\nwarning: ${printable(line)}`);
    if (this.stopsBackup)
      throw new Error(
        "the changes are applied, but a scheduled backup has no capacity to run; free some, and deploy again",
      );
  }

  private async check({ template, folder }: DeployedStack, signal: AbortSignal): Promise<string[]> {
    // without a plan, these are all
    const tasks = unchangedIn({ template }).filter(({ isJob }) => isJob || this.hasHeard);
    if (tasks.length === 0) return [];
    const lines: string[] = [];
    for (const output of await deployedClusters({ folder }, signal))
      if (tasks.some(({ cluster }) => cluster === output.name))
        lines.push(...(await this.queryMasters(await withKeyAgents(clusterOf(output, folder)), signal)));
    return lines;
  }

  /** The lines of the first master that answers. */
  private async queryMasters(cluster: DeployedCluster, signal: AbortSignal): Promise<string[]> {
    signal.throwIfAborted();
    const found = await mastersOf(cluster)
      .any("job-capacity", {})
      .catch(() => []);
    this.stopsBackup ||= found.some(({ isBackup }) => isBackup);
    return found.map(({ text }) => withMachineNames(cluster, text));
  }
}
