import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import {
  instanceSize,
  isArm,
  type MachineSize,
  taskResources,
  taskResourcesBesideMaster,
} from "../../machine/instance-type";
import { shown, validateForm, validateKnown, validateKnownNumber } from "../../private/value-checks";

/** @throws ValidationError when a type is not one for x86-64 */
export function validateInstanceType(scope: Construct, property: string, instanceType: string): void {
  validateKnown(scope, property, instanceType, "the type itself");
  validateForm(scope, property, instanceType, /^[a-z0-9-]+\.[a-z0-9-]+$/, 'an instance type like "t3.large"');
  if (isArm(instanceType)) {
    throw new ValidationError(
      scope,
      `'${property}' must be an x86-64 instance type, got ${shown(instanceType)}, which is Arm; ` +
        "Mesos, Weave and the Sock Shop images are built for amd64 only",
    );
  }
}

/**
 * CPUs and memory that agents of a type offer to tasks.
 *
 * @throws ValidationError when its size is not known
 */
export function taskResourcesOf(scope: Construct, agentType: string): MachineSize {
  const size = instanceSize(agentType);
  if (size === undefined) {
    throw new ValidationError(
      scope,
      `'agentResources' must be given for the instance type ${JSON.stringify(agentType)}, whose size is not known; ` +
        'say how many cpus and MiB tasks may use (in the demo shop: agentCpus and agentMemoryMiB in "context" of cdktf.json), ' +
        "or choose a type like m7i.large",
    );
  }
  const resources = taskResources(size);
  if (resources.memoryMiB <= 0) {
    throw new ValidationError(
      scope,
      `'agentType' must leave memory for tasks, got ${shown(agentType)}, whose ${size.memoryMiB} MiB ` +
        "the system, Mesos and Weave need; use a larger type",
    );
  }
  return resources;
}

/**
 * CPUs and memory that masters of a type offer, if they run tasks.
 *
 * @throws ValidationError when its size is not known, or too small
 */
export function masterResourcesOf(scope: Construct, masterType: string): MachineSize {
  const size = instanceSize(masterType);
  if (size === undefined) {
    throw new ValidationError(
      scope,
      `'masterResources' must be given for the instance type ${JSON.stringify(masterType)}, whose size is not known; ` +
        "say how many cpus and MiB tasks may use, or choose a type like m7i.large",
    );
  }
  if (size.memoryMiB < 2048) {
    throw new ValidationError(
      scope,
      `'masterType' must have at least 2 GiB of memory to run tasks, got ${shown(masterType)} with ${size.memoryMiB} MiB; ` +
        "use t3.small or a larger type",
    );
  }
  return taskResourcesBesideMaster(size);
}

/** Checks the CPUs and memory that each agent offers to tasks. */
export function validateAgentResources(
  scope: Construct,
  resources: MachineSize | undefined,
  name = "agentResources",
): void {
  for (const property of ["cpus", "memoryMiB"] as const) {
    const value = resources?.[property];
    if (value !== undefined) validateKnownNumber(scope, `${name}.${property}`, value);
    if (value !== undefined && !(Number.isFinite(value) && value > 0)) {
      throw new ValidationError(scope, `'${name}.${property}' must be a number above 0, got ${value}`);
    }
  }
}
