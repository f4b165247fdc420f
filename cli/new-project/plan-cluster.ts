import { printable } from "../../client/terminal/text";
import type { Inspection } from "../../lib/compose/inspection";
import { planBackup } from "./backup";
import type { ClusterOptions } from "./cluster-options";
import type { ClusterPlan, Workload } from "./cluster-plan";
import { needsCertificates, routeLines } from "./compose-program";
import { checkDomain, domainAdvice } from "./domain";
import { EXAMPLE } from "./cluster-program";
import { needsOf } from "./machine-size";
import { pageFlags, pageNotes } from "./page-choice";
import { planAws, planMinimal } from "./plan-aws";
import { planHosts } from "./plan-hosts";
import { portAdvice } from "./port-advice";
import type { Surroundings } from "./surroundings";

/**
 * Decides on the cluster for a Compose file, for the README's program, or else for the example.
 *
 * By default, only the user reaches the application. It may have an installer that makes its first visitor the administrator.
 *
 * @throws Error if an option can never work
 */
export async function planCluster(
  options: ClusterOptions,
  compose: Inspection | undefined,
  around: Surroundings,
): Promise<ClusterPlan> {
  if (options.minimal) return planMinimal(options, around);
  // The file's own proxy serves the domain without a route.
  const domain = compose?.ports.ownProxy ? undefined : options.domain;
  if (domain !== undefined) checkDomain(domain, compose);
  const isOnAws = !options.host && !options.hosts;
  const backup = options.backup === undefined ? undefined : planBackup(options.backup, isOnAws, around.env);
  if (backup && compose && compose.volumeGiB === undefined)
    throw new Error(
      "the Compose file keeps no data to back up; give a service a volume, or leave out --backup",
    );
  const workload: Workload = compose
    ? workloadOf(compose, options)
    : { ...EXAMPLE, isPublic: options.public ?? false };
  const planMachines = isOnAws ? planAws : planHosts;
  const plan = {
    ...(await planMachines(options, workload, around)),
    domain,
    backup,
    ports: workload.ports,
    needsCertificates: compose ? needsCertificates(compose) : undefined,
  };
  const ports = compose && portAdvice(plan, compose.ports, options.domain);
  const { notes, todos } = domainAdvice(plan);
  const unused =
    plan.kind === "hosts" && options.public && options.address
      ? ["warning: with --public, --address does not limit who may open the page."]
      : [];
  return {
    ...plan,
    notes: [
      ...plan.notes,
      ...notes,
      ...unused,
      ...(backup?.notes ?? []),
      ...(compose ? pageNotes(compose) : []),
      ...(compose?.ports.ownProxy && !plan.isPublic ? [] : [audience(plan, compose)]),
      ...(ports?.notes ?? []),
    ],
    todos: [...plan.todos, ...todos, ...(ports?.todos ?? []), ...(backup?.todos ?? [])],
  };
}

function workloadOf(compose: Inspection, options: ClusterOptions): Workload {
  const { services, volumeGiB, ports } = compose;
  const visitors = options.public ? "public" : "private";
  return {
    needs: needsOf(services, options.backup !== undefined),
    volumeGiB,
    isPublic: options.public ?? false,
    ports: ports.open.length > 0 ? visitors : undefined,
    unknown: services.flatMap(({ name, image, isMemoryKnown }) =>
      isMemoryKnown ? [] : printable(`${name} (${image})`),
    ),
  };
}

function audience(plan: ClusterPlan, compose?: Inspection): string {
  if (compose && !compose.web && !compose.ports.ownProxy && routeLines(compose).length === 0)
    return `${compose.otherPages.length > 0 ? "No port was chosen as the web page" : "No port of the file looks like a web page"}, so there is no URL. To get one, give a service routes in main.ts, or create the project with ${pageFlags(compose)}.`;
  const property = plan.domain || plan.needsCertificates ? "router.routeCidrs" : "router.cidrs";
  if (!plan.isPublic && !plan.addresses?.includes("0.0.0.0/0"))
    return `Only ${plan.addresses?.join(", ") ?? "your address"} may open the page. To change that, edit ${property} in main.ts.`;
  if (!compose) return "Everyone may open the page.";
  return "warning: everyone may open the page. If it has an installer, finish that right after the deploy.";
}
