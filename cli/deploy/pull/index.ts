/** `--pull`: finds the services and jobs whose tags have other digests in their registries. It changes nothing. */
import { clusterOf, type DeployedCluster } from "../../../client/cluster/deployed-cluster";
import type { ClusterOutput } from "../../../client/cluster/outputs/cluster-outputs";
import { queryPins } from "../../../client/cluster/pins";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { plural } from "../../../lib/contracts/plural";
import { progress } from "../../../client/terminal/print";
import { SIMULATED_VARIABLE } from "../../../client/terraform/aws-environment";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { deployedClusters } from "../deployed-clusters";
import type { Promotion } from "../promotion";
import type { Session } from "../session";
import type { Job, Tasks } from "../summary/tasks";
import { type Followers, followersOf, followingJobs } from "./followers";
import { newDigests, type Pulled, taggedTasks } from "./new-digests";
import { queryRegistries } from "./registries";

/**
 * Finds the pulls of a stack, for each cluster on which it is deployed.
 *
 * @param named the services and jobs to pull
 * @param awaited jobs that are pulled with them if they have the same tag, such as a migration
 * @param promotion gives the digests of another environment, in place of the registries
 * @returns also the services and the jobs that follow the pulled ones
 * @throws Error if the masters or a registry cannot be asked
 */
export async function findPulls(
  session: Session,
  planned: PlannedStack,
  tasks: Tasks,
  named: readonly Job[],
  awaited: readonly Job[],
  promotion?: Promotion,
): Promise<(Pulled & { followers?: Followers; jobs: Job[] })[]> {
  const { signal } = session.stop;
  const all = [];
  for (const output of named.length === 0 ? [] : await deployedClusters(planned, signal)) {
    const isHere = ({ resource }: Job) => resource.cluster === output.name;
    if (!named.some(isHere)) continue;
    const cluster = await withKeyAgents(await withAgents(session, output, planned));
    const pins = await queryPins(cluster);
    const own = taggedTasks(named.filter(isHere), pins);
    const tags = new Set(own.map(({ tag }) => tag));
    if (tags.size > 0 && promotion === undefined)
      progress(`${planned.name}: asking the registries for ${plural(tags.size, "tag")}`);
    const tagged = [...own, ...taggedTasks(awaited.filter(isHere), pins).filter(({ tag }) => tags.has(tag))];
    const pulled =
      promotion?.digests(planned, tagged) ??
      newDigests(
        tagged,
        await queryRegistries(cluster, [...tags], signal),
        Boolean(process.env[SIMULATED_VARIABLE]),
      );
    const names = pulled.pulls.map(({ name }) => name);
    const jobs = followingJobs(tasks.all.filter(isHere), names);
    pulled.replaced.push(...jobs.flatMap(({ version }) => version?.address ?? []));
    const earlier = tagged.flatMap(({ listed }) => (listed?.isPulled ? listed : []));
    const followers = await followersOf(cluster, [...names, ...jobs.map(({ name }) => name)], earlier);
    pulled.notes.push(
      ...followers.services.map(
        (name) => `${name} restarts afterwards, because it restarts with a pulled one`,
      ),
    );
    all.push({ ...pulled, followers, jobs });
  }
  // A stack that was never deployed has no tags to move, but must begin with the tested digests.
  return promotion === undefined || all.length > 0
    ? all
    : [{ ...promotion.digests(planned, taggedTasks(named, [])), jobs: [] }];
}

/** Only the stack that creates a cluster names its agents. */
async function withAgents(
  { all, runnerOf, stop }: Session,
  output: ClusterOutput,
  { name, folder }: PlannedStack,
): Promise<DeployedCluster> {
  for (const stack of output.agents.length > 0 ? [] : all.filter((one) => one.name !== name)) {
    const runner = runnerOf(stack);
    await runner.prepare(stop.signal);
    const whole = (await deployedClusters({ folder: runner.folder }, stop.signal)).find(
      (one) =>
        one.name === output.name && one.agents.length > 0 && one.masters[0]?.host === output.masters[0]?.host,
    );
    if (whole !== undefined) return clusterOf(whole, runner.folder);
  }
  return clusterOf(output, folder);
}
