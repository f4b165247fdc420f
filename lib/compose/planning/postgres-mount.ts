/** Finds a mount at the path that PostgreSQL's image has left with version 18. */
import { posix } from "node:path";
import { OLD_POSTGRES_PATH, oldMountProblem } from "../../contracts/database-images";
import { own, type Path } from "../reading/tree";
import type { MountedService } from "./image-volumes";

/** Refuses such a mount, or warns if the image's version or its `PGDATA` is not certain. */
export function reportPostgresMount(planned: MountedService): void {
  const { service, image, isJob } = planned;
  const key = keyOfOldMount(planned);
  if (image === undefined || isJob || key === undefined) return;
  const given = own(service.options.environment, "PGDATA") ?? new Map(service.variables).get("PGDATA");
  if (!given && service.replaces("PGDATA")) return;
  const problem = oldMountProblem({ ...image, words: service.words, postgresPath: given });
  if (problem === undefined) return;
  if (!problem.isCertain) service.warn(key, problem.text);
  else if (service.keys.build) service.warn(key, `unless the image sets PGDATA, ${problem.text}`);
  else service.refuse(key, problem.text);
}

function keyOfOldMount({ service, mounts, properties }: MountedService): Path | undefined {
  const { volumes = [], tmpfs = properties.tmpfs ?? [] } = service.options;
  const isOld = (path: string) => posix.resolve("/", path) === OLD_POSTGRES_PATH;
  if (![...mounts, ...volumes, ...tmpfs].some(({ path }) => isOld(path))) return undefined;
  const index = service.keys.volumes?.findIndex(({ target }) => isOld(target)) ?? -1;
  return index < 0 ? [] : ["volumes", index];
}
