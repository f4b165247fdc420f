import { planBackup } from "./backup";
import type { ClusterOptions } from "./cluster-options";
import type { ClusterPlan } from "./cluster-plan";
import { isPublic, routeLines } from "./compose-program";
import { checkDomain, domainAdvice } from "./domain";
import { EXAMPLE } from "./example-program";
import type { Inspection } from "./inspect-compose";
import { needsOf } from "./machine-size";
import { planAws } from "./plan-aws";
import { planHosts } from "./plan-hosts";
import type { Surroundings } from "./surroundings";

/**
 * Decides on the cluster for a Compose file, or else for the example.
 *
 * A Compose file may have an installer that makes its first visitor the administrator, so only the user reaches it by default.
 *
 * @throws Error if an option can never work
 */
export async function planCluster(
  options: ClusterOptions,
  compose: Inspection | undefined,
  around: Surroundings,
): Promise<ClusterPlan> {
  const { domain } = options;
  if (domain !== undefined) checkDomain(domain, compose);
  const isOnAws = !options.host && !options.hosts;
  const backup = options.backup === undefined ? undefined : planBackup(options.backup, isOnAws, around.env);
  if (backup && compose && compose.volumeGiB === undefined)
    throw new Error(
      "the Compose file keeps no data to back up; give a service a volume, or leave out --backup",
    );
  const workload = {
    ...(compose
      ? { needs: needsOf(compose.services, backup !== undefined), volumeGiB: compose.volumeGiB }
      : EXAMPLE),
    isPublic: options.public ?? (compose ? isPublic(compose) : (options.address ?? domain) === undefined),
  };
  const planMachines = isOnAws ? planAws : planHosts;
  const plan = { ...(await planMachines(options, workload, around)), domain, backup };
  const { notes, todos } = domainAdvice(plan);
  const unused =
    plan.kind === "hosts" && options.public && options.address
      ? ["warning: with --public, --address does not limit who may open the page."]
      : [];
  return {
    ...plan,
    notes: [...plan.notes, ...notes, ...unused, ...(backup?.notes ?? []), audience(plan, compose)],
    todos: [...plan.todos, ...todos, ...(backup?.todos ?? [])],
  };
}

function audience(plan: ClusterPlan, compose?: Inspection): string {
  if (compose && !compose.web && routeLines(compose).length === 0)
    return "No port of the file looks like a web page, so there is no URL. To get one, give a service routes in main.ts.";
  if (!plan.isPublic && !plan.addresses?.includes("0.0.0.0/0"))
    return `Only ${plan.addresses?.join(", ") ?? "your address"} may open the page. To change that, edit ${plan.domain ? "the route's cidrs" : "router.cidrs"} in main.ts.`;
  if (!compose) return "Everyone may open the page.";
  const why = isPublic(compose) ? ", because Let's Encrypt must reach it" : "";
  return `warning: everyone may open the page${why}. If it has an installer, finish that right after the deploy.`;
}
