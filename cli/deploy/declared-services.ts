/** The services and jobs of the program. The masters know neither their dependencies, nor those that are not deployed. */
import type { OutlinedService } from "../../lib/compose/service-outline";
import type { Named } from "../../client/cluster/service-names";
import { postOrder } from "../../lib/contracts/post-order";
import { resourcesOf } from "./summary/changes";
import { tasksOf } from "./summary/tasks";
import { composeServices, listOf, type Template } from "../../client/stacks/template";
import { readStack, stackFolder, stackNames } from "../../client/stacks/stack-files";
import { whyUnusable } from "../../client/stacks/current-stacks";

export interface Declared extends Named, Pick<OutlinedService, "needs" | "isInactive"> {
  readonly stack: string;
  readonly cluster?: string;
  readonly isFromCompose?: boolean;
}

/** Those of the last synth in the current folder. */
export function readDeclared(): Declared[] {
  if (whyUnusable(process.cwd()) !== undefined) return [];
  return stackNames(".").flatMap((stack) => declaredIn(stack, readStack(stackFolder(".", stack))));
}

/** Those of one stack. */
export function declaredIn(stack: string, template: Template): Declared[] {
  const ofCompose = composeServices(template).map((one) => ({ ...one, stack, isFromCompose: true }));
  const { all } = tasksOf(resourcesOf(template));
  const names = new Map(all.map(({ name, run, resource }) => [(run ?? resource).address, name]));
  const others = all
    .filter(({ name }) => !ofCompose.some(({ service }) => service === name))
    .map(({ name, resource, spec }) => ({
      stack,
      cluster: resource.cluster,
      service: name,
      application: spec.application,
      needs: listOf(resource.block?.depends_on)
        .flatMap((address) => names.get(String(address)) ?? [])
        .map((service) => ({ service, isAwaited: true })),
    }));
  return [...ofCompose, ...others];
}

/** Sorts services so that each comes before all that it depends on, directly or not. */
export function dependentsFirst(
  services: readonly string[],
  declared: readonly Pick<Declared, "service" | "needs">[],
): string[] {
  const dependentsOf = (name: string) =>
    declared.flatMap((one) => (one.needs.some(({ service }) => service === name) ? one.service : []));
  return postOrder(services, dependentsOf).filter((name) => services.includes(name));
}
