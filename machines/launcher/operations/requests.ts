/** Commands request a lease. The requests of deploys, starts and one-off runs hold one by themselves while they run. */
import { basename } from "node:path";
import type { ParamsOf, RequestName } from "../../protocol/requests";
import type { TaskInfo } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import type { Handler } from "../api/handler";
import type { Context } from "../commands/command";
import { jobNames, readJobDefinition } from "../jobs/job-files";
import { readDefinition, readServices } from "../model/declared";
import { listedMounts } from "../model/volume-use";
import { readLive } from "../releases/history-file";
import { type LeaseRequest, withLease } from "./leases";

/** The command waits for this at its end. */
const POLL_SEC = 0.1;

export const acquireLease: Handler<"acquire-lease"> = {
  run(context, { names = [], volumes = [], ...operation }, emit) {
    const concerned = { names: [...names, ...usersOf(context, volumes)], volumes };
    return withLease(context, { ...operation, ...concerned, subjects: [...names, ...volumes] }, async () => {
      emit("acquired");
      while (await context.pause(POLL_SEC));
    });
  },
};

function usersOf(host: Host, volumes: readonly string[]): string[] {
  if (volumes.length === 0) return [];
  const mounts = (one?: TaskInfo) => listedMounts(one)?.some(({ name }) => volumes.includes(name));
  const services = [...readServices(host).values()].filter(({ installed }) =>
    installed.some(({ id }) => mounts(readDefinition(host, id))),
  );
  const jobs = jobNames(host).filter((name) => mounts(readJobDefinition(host, name)));
  return [...services.map(({ name }) => name), ...jobs];
}

type DeployParams = Partial<Pick<ParamsOf<"install-service">, "name" | "by" | "upload">>;

const deploy = ({ name, by, upload }: DeployParams): LeaseRequest | undefined =>
  name === undefined
    ? undefined
    : {
        kind: "deploy",
        person: by?.person,
        names: [name],
        volumes: upload?.spec?.volumes?.map(({ folder }) => basename(folder)),
      };

const LEASES: {
  readonly [Name in RequestName]?: (params: ParamsOf<Name>, host: Host) => LeaseRequest | undefined;
} = {
  "begin-provisioner": deploy,
  "install-service": deploy,
  "install-job": deploy,
  "remove-task": deploy,
  "await-update": ({ name }, host) => ({
    kind: "deploy",
    person: readLive(host)?.tasks.find((one) => one.name === name)?.person,
    names: [name],
    endsWithClient: true,
  }),
  "run-job": ({ name }) => ({ kind: "job", names: [name] }),
  "await-run": ({ name, person }) => ({ kind: "job", person, names: [name] }),
  start: ({ name, isOfOperation }) => (isOfOperation ? undefined : { kind: "start", names: [name] }),
  "run-once": (run) =>
    "service" in run ? { kind: "run", person: run.person, names: [run.service.service] } : undefined,
};

/** Runs a request, under a lease if it needs one. @param id of the operation to which it belongs */
export function leased<T>(
  context: Context,
  { request, params, id }: { readonly request: RequestName; readonly params: never; readonly id?: string },
  run: () => Promise<T>,
): Promise<T> {
  const lease = LEASES[request]?.(params, context);
  return lease === undefined ? run() : withLease(context, { ...lease, id }, run);
}
