/** Fits the example application to its domain and to a small machine. */
import { randomBytes } from "node:crypto";
import type { ClusterPlan, Workload } from "./cluster-plan";
import { domainRoute } from "./cluster-program";

/** It needs the most while its backup runs: 512 MiB, beside the database and two replicas of `web`. */
export const EXAMPLE: Omit<Workload, "isPublic"> = { needs: { cpus: 1, memoryMiB: 1024 }, volumeGiB: 10 };

export function exampleProgram(template: string, plan: ClusterPlan): string {
  // All accounts of AWS share the names of buckets.
  const program = fitted(template, plan).replace(
    /(?<=^const bucket = ".*-)0{8}/m,
    randomBytes(4).toString("hex"),
  );
  const route = domainRoute(plan);
  if (route === undefined) return program;
  return program.replace(/(routes: \[\{ )(.*?)\/\/.*/, `$1${route.properties}, $2${route.comment}`);
}

/** Lowers the reservations of the tasks below their default, which stays their limit. One machine cannot spread replicas. */
function fitted(template: string, plan: ClusterPlan): string {
  const machines = plan.kind === "aws" ? 1 : plan.logins.length;
  if (machines === 0) return template;
  return template
    .replace('taskName: "database",', "$& memoryMiB: 256, memoryLimitMiB: 768,")
    .replace(/taskName: "web",|jobName: "nightly",/g, "$& memoryMiB: 128, memoryLimitMiB: 768,")
    .replace(" spread: true,", machines === 1 ? "" : "$&");
}
