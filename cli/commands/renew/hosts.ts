import { NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { agentsFirst, machineName } from "../../../client/cluster/machine-names";
import { applyShown } from "../../deploy/apply";
import { onEach } from "../../../client/cluster/ssh/run";
import type { StackRunner } from "../../../client/terraform/stack-runner";
import { provisionersIn, resourcesOf, type Template } from "../../../client/stacks/template";
import type { Plan } from "../../../client/terraform/plan";

/** A host of your own whose files or settings differ from what its stack declares. */
export interface OutdatedHost {
  /** As in `cdktf-mesos ssh`: `agent-2`. */
  readonly name: string;
  /** Address in Terraform of the resource that sets it up. */
  readonly address: string;
  readonly reason: string;
  /** Whether it can change in place. */
  readonly canChange: boolean;
}

/** Settings of a node, by the names in its `node.env`. */
type Settings = Readonly<Record<string, string | undefined>>;

/** Prints the settings of a node, and one more if a renewal has not ended. */
const SETTINGS_QUERY = `cat ${NODE_ENV_PATH} && if [ -e /var/lib/cdktf-mesos/host/renewal ]; then echo 'UNFINISHED="true"'; fi`;

/** Settings that its files, the links of running tasks, or all other hosts, rely on. */
const FIXED = ["NODE_ROLE", "WEAVE_MTU", "WEAVE_ENCRYPTED"];

/**
 * Finds the hosts of your own that differ from their declaration. Agents come first: they show whether the new files work.
 *
 * @throws Error if a host cannot be reached
 */
export async function outdatedHosts(template: Template, cluster: DeployedCluster): Promise<OutdatedHost[]> {
  const setups = hostSetups(template);
  if (setups.length === 0) return [];
  const responses = await onEach(cluster, agentsFirst(cluster), SETTINGS_QUERY);
  return responses.flatMap(({ host, status, stdout, stderr }) => {
    if (status !== 0)
      throw new Error(`the settings of ${machineName(cluster, host)} cannot be read: ${stderr}`);
    const live = settingsIn(stdout);
    const setup = setups.find(({ settings }) =>
      ["CLUSTER_NAME", "HOST_ADDRESS"].every((key) => settings[key] === live[key]),
    );
    const found = setup && difference(live, setup.settings);
    return setup && found ? [{ name: machineName(cluster, host), address: setup.address, ...found }] : [];
  });
}

function difference(
  live: Settings,
  declared: Settings,
): Pick<OutdatedHost, "reason" | "canChange"> | undefined {
  const fixed = FIXED.find((key) => live[key] !== declared[key]);
  if (fixed !== undefined) {
    const reason = `${fixed} ${live[fixed]}, now ${declared[fixed]}, which cannot change in place; give it another instanceId`;
    return { reason, canChange: false };
  }
  if (live.UNFINISHED !== undefined) return { reason: "its last renewal has not ended", canChange: true };
  if (live.NODE_GENERATION === declared.NODE_GENERATION) return undefined;
  return { reason: "older scripts or settings; it changes in place", canChange: true };
}

/** The resources that make hosts nodes, with the settings that they upload. */
function hostSetups(template: Template): { address: string; settings: Settings }[] {
  return resourcesOf(template, "null_resource").flatMap(({ address, args }) =>
    provisionersIn(args, "file")
      .map(({ content }) => ({ address, settings: settingsIn(String(content)) }))
      .filter(({ settings }) => "HOST_ADDRESS" in settings),
  );
}

function settingsIn(text: string): Settings {
  return Object.fromEntries([...text.matchAll(/^(\w+)="(.*)"$/gm)].map(([, key, value]) => [key, value]));
}

/**
 * Runs Terraform to upload the files and settings of a host again. The host then restarts its services, but no task.
 *
 * @throws Error if that fails, or if Terraform would remove anything else on the way
 */
export async function renewHost(runner: StackRunner, { address }: OutdatedHost): Promise<void> {
  await runner.withPlan({ replaced: [address], targets: [address] }, async (planned) => {
    refuseRemovals(planned.plan ?? {}, address);
    await applyShown(runner, planned);
  });
}

/** The setup depends on the resources that clean hosts. The check of the key is made again on each computer, and removes nothing. */
function refuseRemovals({ resource_changes: changes = [] }: Plan, setup: string): void {
  const removed = changes
    .filter(({ change }) => change.actions.includes("delete"))
    .map(({ address }) => address)
    .filter((address) => address !== setup && !address.includes("PrivateKey"));
  if (removed.length === 0) return;
  throw new Error(
    `the stack would also remove or replace ${removed.join(", ")}; take that change back for now, or deploy it first`,
  );
}
