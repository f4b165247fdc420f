import type { Declaration, Routes } from "../../../protocol/declaration-format";
import { generationAt } from "../../../protocol/generation";
import { withFormerFields } from "../../../protocol/requests/former-names";
import { imageOf, type TaskInfo } from "../../../runtime/model/definition";
import type { Host } from "../../../runtime/system/ports";
import type { Handler } from "../../api/handler";
import { isStopped, jobFile, jobNames, readJob, readJobDefinition } from "../../jobs/job-files";
import { readStop } from "../../model/stop";
import { readAmendment } from "../../model/amendment";
import { readDefinition, readServices, type Service } from "../../model/declared";
import { readPolicy } from "../../protection/policies";
import { readRouting, routesFile } from "../../routes/service-routes";
import { readUpdate } from "../../updates/records";
import { allClaims, readClaims } from "../owners";

export const listClaims: Handler<"claims"> = { run: async (context) => allClaims(context) };

export const listDeclarations: Handler<"declarations"> = {
  async run(context) {
    const services = [...readServices(context).values()].flatMap((one) => ofService(context, one) ?? []);
    const jobs = jobNames(context).map((name) => ofJob(context, name));
    return withFormerFields([...services, ...jobs]).map((one): Declaration => ({
      ...one,
      policy: readPolicy(context, one.name),
      owners: readClaims(context, one.name),
    }));
  },
};

function ofService(
  host: Host,
  { name, wanted, installed, isStopped, stoppedFor, scale }: Service,
): Declaration | undefined {
  const [first] = wanted;
  if (first === undefined) return undefined;
  const ids = new Set(wanted.map(({ id }) => id));
  return {
    name,
    generation: first.declaredAt,
    ...versionIn(readDefinition(host, first.id)),
    isStopped,
    stoppedFor,
    replicas: Math.min(scale?.replicas ?? Infinity, wanted.length),
    scale,
    restartsOthers: installed.some(({ id, restarts }) => id === first.id && restarts.length > 0),
    isUpdating: installed.some(({ id }) => !ids.has(id)),
    isUndone: readUpdate(host, name)?.undone && true,
    address: readAmendment(host, name)?.address,
    routes: routesOf(host, name),
  };
}

function ofJob(host: Host, name: string): Declaration {
  return {
    name,
    isJob: true,
    generation: generationAt(readJob(host, name)?.declaredAt || 0),
    ...versionIn(readJobDefinition(host, name)),
    isStopped: isStopped(host, name),
    stoppedFor: readStop(host, jobFile(host, name, "stopped"))?.cause,
  };
}

function versionIn(definition: TaskInfo | undefined): Pick<Declaration, "spec" | "image"> {
  return { spec: definition?.spec, image: imageOf(definition) };
}

/** The line of `accept-routes` also has the keys of certificates, and the hashes of passwords. */
function routesOf(host: Host, name: string): Routes | undefined {
  const all = readRouting(host, routesFile(host, name));
  const routes = all?.routes?.map(({ host, path, port, redirectTo, cidrs, certificate, login, ...more }) => ({
    host,
    path,
    port,
    redirectTo,
    certificate,
    pathMatch: more.pathMatch,
    taskPath: more.taskPath,
    rateLimits: more.rateLimits,
    responseTimeoutSec: more.responseTimeoutSec,
    protocol: more.protocol,
    requestLog: more.requestLog,
    environments: more.environments,
    cidrs,
    hasPassword: login !== undefined,
  }));
  return all && { routes, ports: all.ports, upstreams: all.upstreams };
}
