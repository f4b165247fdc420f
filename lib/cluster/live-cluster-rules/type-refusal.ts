/** A group of machines and its declared instance type. */
export interface TypedGroup {
  /** Construct path of the cluster. */
  readonly path: string;
  /** The declared instance type, or the default. */
  readonly type: string;
  /** Terraform address of the first machine. */
  readonly address: string;
  /**
   * Name of the group of agents.
   *
   * @default - the agents that every cluster has
   */
  readonly group?: string;
}

/** Terraform expression for the instance type of the live machine. */
const DEPLOYED = "${self.instance_type}";

/** Error for a plan that would change the type of all agents at once. */
export function agentTypeRefusal({ path, type, address, group }: TypedGroup): string {
  const [where, agents] =
    group === undefined ? [path, "All agents"] : [`${path}: group "${group}"`, "All agents of the group"];
  const howToPreserve =
    group === undefined
      ? preserveAdvice("agentType")
      : `To keep the type, set 'agentType' of the group to "${DEPLOYED}".`;
  return (
    `${difference(where, "agentType", type)} ${agents} would stop at once, and keep offering tasks the CPUs and memory of ` +
    `their old type. ${howToPreserve} ${oneByOne("agents", address)}`
  );
}

/**
 * Errors for plans that would change the type of the masters. A single master that runs no tasks may get another type, if the user has set it.
 *
 * @param isDefault whether the declared type is only the default
 * @returns what makes the error, by the Terraform address of the first master; nothing if the type may change
 */
export function refusalOfMasters(
  { path, type }: Omit<TypedGroup, "address">,
  masters: number,
  isDefault: boolean,
  runTasks = false,
): ((address: string) => string) | undefined {
  if (masters > 1)
    return (address) =>
      `${difference(path, "masterType", type)} All masters would stop at once, and every service with them. ` +
      `${preserveAdvice("masterType")} ${oneByOne("masters", address)}`;
  if (runTasks)
    return () =>
      `${path}: 'masterType' is "${type}", but the live master has the type "${DEPLOYED}", and would keep offering tasks the CPUs and ` +
      `memory of that type. ${preserveAdvice("masterType")} To change it, replace the master. It keeps its volumes and its address, and all ` +
      "services are down meanwhile:\n  npx cdktf-mesos renew --accept";
  if (!isDefault) return undefined;
  return () =>
    `${path}: 'masterType' is not set, and its default "${type}" would replace the "${DEPLOYED}" of the live master. ` +
    `${preserveAdvice("masterType")} To change it, set the type you want; the master then restarts, and every service with it.`;
}

function oneByOne(machines: string, address: string): string {
  return (
    `To change it, run: npx cdktf-mesos renew. Or replace the ${machines} one at a time, beginning with the first:\n\n` +
    `  terraform apply -replace='${address}'`
  );
}

function difference(path: string, property: string, type: string): string {
  return `${path}: '${property}' is "${type}", but the live machines have the type "${DEPLOYED}".`;
}

function preserveAdvice(property: string): string {
  return `To keep the type, set it: "${property}": "${DEPLOYED}" (in the demo shop: in "context" of cdktf.json).`;
}
