/** Two projects may have the same names for cluster and stack. Only their services show that they are not clones of each other. */
import { allResourcesOf, type Template } from "../../stacks/template";
import { COMMAND } from "../../terminal/print";
import { printable } from "../../terminal/text";
import type { StoredState } from "../stored-state";

/** The resource of `teardown.ts` in the library, which has a key for each service and job. */
const TASKS = /Teardown_Services/;

/** Unrelated projects have these too. */
const COMMON = /^(?:monitoring(?:-standby|-alerts)?|agent-metrics|backup(?:-.*)?)$/;

/**
 * @param states the texts of the masters' copies
 * @throws Error if they have services or jobs, and the program declares none of them
 */
export function refuseOtherProject(states: readonly string[], program: readonly Template[]): void {
  const deployed = states
    .flatMap((text) => (JSON.parse(text) as StoredState).resources ?? [])
    .flatMap(({ name, instances }) => (TASKS.test(name) ? instances : []))
    .flatMap(({ index_key: name }) => (typeof name !== "string" || COMMON.test(name) ? [] : name));
  const declared = program
    .flatMap(allResourcesOf)
    .flatMap(({ address, args }) => (TASKS.test(address) ? Object.keys(args.for_each ?? {}) : []));
  if (deployed.length === 0 || deployed.some((name) => declared.includes(name))) return;
  throw new Error(
    [
      "the masters' state seems to belong to another project, and was not fetched. " +
        `This program has none of its services, so a deploy would remove them: ${printable(deployed.join(", "))}`,
      'To run a second project on this server, replace HostCluster by MesosCluster.fromProject(stack, "Mesos", "../FIRST-PROJECT").',
      `If it is the same project, run git pull. To remove those services, run: npx ${COMMAND} deploy --force-state`,
    ].join("\n"),
  );
}
