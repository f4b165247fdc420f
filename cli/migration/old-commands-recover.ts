/** `recover` with the state of an older format. */
import type { Policy } from "../../lib/contracts/policy-format";
import { VOLUMES_OUTPUT } from "../../lib/contracts/terraform-names";
import type { DeployedVolume } from "../../client/cluster/volumes/deployed-volumes";
import type { StoredState } from "../../client/cluster/stored-state";
import type { Texts } from "../deploy/summary/changes";
import { COMMAND } from "../../client/terminal/print";
import { parsed } from "../../lib/contracts/attempt";
import type { StackRunner } from "../../client/terraform/stack-runner";
import type { OldStack } from "./facts";
import { closedGates } from "./gate";
import { missingLinks } from "./links";
import { declaredOn } from "./plan";
import { instancesIn, storedState } from "./state";

/** The ways in which a recovery differs if the state is old. */
export interface OldRecovery {
  /** More lines for its plan. */
  readonly lines: readonly string[];
  /** The reason why a volume cannot have a backup, if the old cluster did not have it. */
  readonly whyNoBackup: (volume: DeployedVolume) => string | undefined;
}

/**
 * Makes those checks of the migration that need no old machine. The old definitions are lost, so it looks for host names in the new ones.
 *
 * @param runners the cluster's stack, and then the others that have tasks on it
 * @throws Error with the fixes, if protection would block a connection
 */
export async function checkOldRecovery(
  runners: readonly StackRunner[],
  cluster: string,
): Promise<OldRecovery> {
  const stacks: OldStack[] = [];
  for (const runner of runners) {
    const { name, folder, template } = runner;
    stacks.push({ name, folder, template, state: await storedState(runner) });
  }
  const gates = stacks.flatMap(({ template, state }) => closedGates(template, state));
  if (!gates.some((gate) => gate.cluster === cluster)) return { lines: [], whyNoBackup: () => undefined };
  const declared = declaredOn({ name: cluster, stacks });
  const before = new Map(stacks.flatMap(({ state }) => recordedPolicies(state)));
  const tasks = declared.map(({ name, mentions }) => ({ name, mentions, policy: before.get(name) ?? {} }));
  const refusals = missingLinks({ tasks, connections: [] }, declared).map((text) => `- ${text}`);
  if (refusals.length > 0)
    throw new Error(
      ["the recovery would turn protection on, so nothing was changed:", ...refusals].join("\n"),
    );
  const newlyProtected = declared
    .filter(
      ({ name, amendment }) => amendment.policy?.mode === "enforce" && before.get(name)?.mode !== "enforce",
    )
    .map(({ name }) => name)
    .sort();
  const output = stacks[0]?.state.outputs?.[`${VOLUMES_OUTPUT}${cluster}`] as { value?: object } | undefined;
  return {
    lines: [
      "Release   an earlier one has deployed the cluster, so its tasks get the new defaults that docs/upgrade.md lists",
      ...(newlyProtected.length === 0
        ? []
        : [
            `Tasks     ${newlyProtected.join(", ")}: protected from now on. Only host names in your program were checked for links, ` +
              "so run status afterwards: it names each blocked connection",
          ]),
    ],
    whyNoBackup: ({ name }) => {
      if (name in (output?.value ?? {})) return undefined;
      const users = declared.filter(
        ({ mounts, data }) => data?.store?.volume === name || mounts.some(({ volume }) => volume === name),
      );
      const owners = users.map((task) => task.name).join(", ") || "tasks";
      return `the old cluster had no volume ${name}, so there is no backup of it. Any data that ${owners} would keep there was in containers, and is lost with the hosts`;
    },
  };
}

/** Since format 4, a state has the policy of each task, unless none is protected. */
function recordedPolicies(state: StoredState): [string, Policy][] {
  return instancesIn(state, /_Links_/).flatMap(
    ({ attributes }) =>
      parsed<[string, Policy][]>((attributes?.triggers as Texts | undefined)?.policies) ?? [],
  );
}

/**
 * The addresses that make a cluster count as old in a stack's state. If all its hosts are lost, there is nothing to migrate: without
 * these, the next plan sets it up in the present format.
 *
 * @param living the hosts that are still nodes of the cluster
 * @throws Error if the state is old and there are such hosts, because new ones cannot join them
 */
export async function oldFormatMarks(
  runner: StackRunner,
  cluster: string,
  living: readonly string[],
): Promise<string[]> {
  const gates = closedGates(runner.template, await storedState(runner)).filter(
    (one) => one.cluster === cluster,
  );
  if (gates.length === 0 || living.length === 0)
    return gates.flatMap(({ address, oldest }) => [address, oldest]);
  throw new Error(
    `an earlier release has set up ${living.join(", ")}, and this one cannot add hosts to such a cluster. Nothing was changed.\n` +
      `If only a volume is lost, run npx ${COMMAND} restore. Otherwise install the release that has deployed the cluster again, recover with it, and then upgrade.`,
  );
}
