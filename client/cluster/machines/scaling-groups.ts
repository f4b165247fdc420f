import type { Template } from "../../stacks/template";
import type { Plan, StateModule, Values } from "../../terraform/plan";
import { providerSettings, type ProviderSettings } from "../../terraform/provider-settings";
import { placeOptions, roleNote } from "../aws-cli";

/** A group that AWS scales, with machines that differ from what the stack declares. */
export interface OutdatedGroup {
  /** Name of the group in AWS. */
  readonly name: string;
  readonly region: string;
  readonly provider?: ProviderSettings;
  /** Ids of these machines. */
  readonly machines: readonly string[];
}

/** Filter by which the library finds the machines of a group. */
const GROUP_FILTER = "tag:aws:autoscaling:groupName";

/**
 * Finds the groups with outdated machines. The library declares two data sources for each group: one for all of its machines, and
 * one, with another filter, for those that are as declared.
 */
export function outdatedGroups(plan: Plan, template?: Template): OutdatedGroup[] {
  const searches = machineSearches(plan.prior_state?.values?.root_module ?? {});
  return searches
    .filter(({ filters }) => filters === 1)
    .map(({ address, name, region, machines: ids }) => {
      const current = searches
        .filter((one) => one.name === name && one.region === region && one.filters > 1)
        .flatMap((one) => one.machines);
      const provider = template && providerSettings(template, address);
      return { name, region, provider, machines: ids.filter((id) => !current.includes(id)) };
    })
    .filter(({ machines }) => machines.length > 0);
}

/** Lists the outdated machines of a group, and the command that makes AWS replace them. */
export function refreshAdvice({ name, machines, ...place }: OutdatedGroup): string[] {
  return [
    `${name}: ${machines.join(", ")} ${machines.length === 1 ? "is" : "are"} out of date. After a deploy, this makes AWS replace ` +
      "them, each once its successor runs:",
    `  aws autoscaling start-instance-refresh ${placeOptions(place)} --auto-scaling-group-name ${name} \\`,
    "    --preferences MinHealthyPercentage=100,MaxHealthyPercentage=110,SkipMatching=true",
    ...roleNote(place),
  ];
}

/** A data source for the machines of a group. */
interface MachineSearch extends OutdatedGroup {
  readonly address: string;
  readonly filters: number;
}

function machineSearches({ resources = [], child_modules = [] }: StateModule): MachineSearch[] {
  const own = resources
    .filter(({ mode, type }) => mode === "data" && type === "aws_instances")
    .flatMap(({ address, values }) => {
      const filters = values.filter as readonly Values[];
      const [name] = (filters.find((one) => one.name === GROUP_FILTER)?.values ?? []) as readonly string[];
      if (name === undefined) return [];
      // the id of such a data source is its region
      const region = String(values.id);
      return { address, name, region, filters: filters.length, machines: values.ids as readonly string[] };
    });
  return [...own, ...child_modules.flatMap(machineSearches)];
}
