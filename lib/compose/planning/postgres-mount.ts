/** Finds a mount at the path that PostgreSQL's image has left with version 18: https://github.com/docker-library/postgres/pull/1259 */
import { posix } from "node:path";
import { postgresVersionIn } from "../../contracts/database-images";
import { own, type Path } from "../reading/tree";
import type { MountedService } from "./image-volumes";

const [HOME, OLD_PATH] = ["/var/lib/postgresql", "/var/lib/postgresql/data"];

/** The official image, and those that start from it and preserve its `PGDATA`. Any other may set its own. */
const OFFICIAL =
  /(?:^|^docker\.io\/|\/library\/|^library\/)postgres(?:[:@]|$)|(?:^|\/)(?:postgis\/postgis|pgvector\/pgvector|timescale\/timescaledb|pgautoupgrade\/pgautoupgrade)(?:[:@]|$)/;

/** The first word of a command that starts the server, and no client such as `pg_dump`. */
const SERVER = /^(?:-|(?:\S*\/)?(?:postgres|docker-entrypoint\.sh)$)/;

/** Refuses such a mount, or warns if the image's version or its `PGDATA` is not certain. */
export function reportPostgresMount(planned: MountedService): void {
  const { service, image, isJob } = planned;
  if (image === undefined || isJob || !SERVER.test(service.words[0] ?? "-")) return;
  const key = keyOfOldMount(planned);
  if (key === undefined || hasOwnDataPath(planned)) return;
  const version = image.postgresMajor ?? postgresVersionIn(image.name);
  const isOfficial = OFFICIAL.test(image.name);
  if (version === undefined ? !isOfficial : Number(version) < 18) return;
  const problem = `does not store its data in a mount at ${OLD_PATH}, and its image refuses to start with one`;
  const fix = `mount it at ${HOME}, or name the version of your data in the image's tag`;
  if (version === undefined)
    service.warn(key, `from version 18 on, which includes latest, PostgreSQL ${problem}; ${fix}`);
  else if (isOfficial && !service.keys.build) service.refuse(key, `PostgreSQL ${version} ${problem}; ${fix}`);
  else service.warn(key, `unless the image sets PGDATA, PostgreSQL ${version} ${problem}; ${fix}`);
}

function keyOfOldMount({ service, mounts, properties }: MountedService): Path | undefined {
  const { volumes = [], tmpfs = properties.tmpfs ?? [] } = service.options;
  const isOld = (path: string) => posix.resolve("/", path) === OLD_PATH;
  if (![...mounts, ...volumes, ...tmpfs].some(({ path }) => isOld(path))) return undefined;
  const index = service.keys.volumes?.findIndex(({ target }) => isOld(target)) ?? -1;
  return index < 0 ? [] : ["volumes", index];
}

function hasOwnDataPath({ service }: MountedService): boolean {
  const path = own(service.options.environment, "PGDATA") ?? new Map(service.variables).get("PGDATA");
  return path ? !/^\/var\/lib\/postgresql\/\d+\/docker$/.test(path) : service.replaces("PGDATA");
}
