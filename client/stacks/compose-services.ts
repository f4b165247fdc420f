import type { OutlinedService } from "../../lib/compose/service-outline";
import type { Template } from "./template";

/** The services in the Compose files of a stack, also those of other profiles. */
export function composeServices(template: Template): OutlinedService[] {
  return Object.values((template["//"]?.mesos_compose ?? {}) as Record<string, OutlinedService[]>).flat();
}
