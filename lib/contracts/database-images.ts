/** Recognizes the images of databases, their versions, and the folders with their data. */
import { type Database, type DataMount, mountAt, type ServiceData } from "./data-losses";
import { parseImageName } from "./image-name";

/** The `program` of a `Database` whose versions are refused. */
export const POSTGRESQL = "PostgreSQL";

/** The programs whose copies get new passwords, and can be changed with `sql`. */
export const SQL_PROGRAMS: readonly string[] = [POSTGRESQL, "MariaDB"];

/** The facts about a container that show which database it runs. */
export interface DatabaseImage {
  /** Of an image from a folder, that of its base image. */
  readonly name: string;
  /** The image's variable `PG_MAJOR`, if it could be read. */
  readonly postgresMajor?: string;
  /** Whether its registry has no such image, so that it may never write any data. */
  readonly isMissing?: boolean;
  /** Its entrypoint and its arguments, if it replaces those of the image. */
  readonly words?: readonly string[];
  /** The container's variable `PGDATA`. */
  readonly postgresPath?: string;
}

/** By the end of the image's name. `bitnami` is the folder of that vendor's image. */
const OTHERS = [
  { program: "MySQL", name: /\/(?:mysql|percona)(?:-server)?$/, path: "/var/lib/mysql", bitnami: "mysql" },
  { program: "MariaDB", name: /\/mariadb$/, path: "/var/lib/mysql", bitnami: "mariadb" },
  { program: "MongoDB", name: /\/mongo(?:db(?:-community-server)?)?$/, path: "/data/db", bitnami: "mongodb" },
];

/** The tags of these begin with the version of PostgreSQL. Those of extensions have it after `pg`, as in `2.17.2-pg16`. */
const LIKE_POSTGRES = /\/(?:postgres|postgresql|postgis|pgautoupgrade)$/;
const EXTENSIONS = /\/(?:pgvector|pgvecto-rs|timescaledb(?:-ha)?|paradedb)$/;

const SERVER = /^(?:-|(?:\S*\/)?(?:postgres|mysqld|mariadbd|mongod|docker-entrypoint\.sh)(?:\s|$))/;

const HOME = "/var/lib/postgresql";

/** The database that a service runs; undefined if it runs none, or keeps no data of it. A job is only a client. */
export function databaseOf(image: DatabaseImage, service: ServiceData): Database | undefined {
  const { repository, tag } = partsOf(image.name);
  const found = postgresOf(image) ?? otherOf(repository, tag);
  if (found === undefined || service.isJob) return undefined;
  const { program, version, paths, isKnown } = found;
  // A container that makes dumps has the same `VOLUME`, with nothing in it.
  const isServer = isKnown && SERVER.test(image.words?.[0] ?? "-");
  const containsData = (mount: DataMount | undefined, index: number): mount is DataMount =>
    mount !== undefined && !mount.isReadOnly && (mount.kind !== "image" || (isServer && index === 0));
  const mounts = new Set(paths.map((path) => mountAt(service, path)).filter(containsData));
  if (mounts.size === 0) return undefined;
  return {
    program,
    version: image.isMissing ? undefined : version,
    folders: [...mounts].map(({ volume, folder }) => ({ volume, folder })),
    isConverter: repository.endsWith("/pgautoupgrade") || undefined,
    isAtHome:
      (paths[0] === `${HOME}/${version}/docker` && service.mounts.some(({ path }) => path === HOME)) ||
      undefined,
  };
}

/** The path that PostgreSQL's image has left with version 18: https://github.com/docker-library/postgres/pull/1259 */
export const OLD_POSTGRES_PATH = `${HOME}/data`;

/** The official image, and those that start from it and preserve its `PGDATA`. Any other may set its own. */
const OFFICIAL =
  /(?:^|^docker\.io\/|\/library\/|^library\/)postgres(?:[:@]|$)|(?:^|\/)(?:postgis\/postgis|pgvector\/pgvector|timescale\/timescaledb|pgautoupgrade\/pgautoupgrade)(?:[:@]|$)/;

/** The problem of a service with a mount at `OLD_POSTGRES_PATH`, and its fix. It is not certain if the version or `PGDATA` is unknown. */
export function oldMountProblem(image: DatabaseImage): { text: string; isCertain: boolean } | undefined {
  const { name, postgresMajor: version = postgresVersionIn(name), postgresPath, words = [] } = image;
  const hasOwnPath = postgresPath && !/^\/var\/lib\/postgresql\/\d+\/docker$/.test(postgresPath);
  const isOfficial = OFFICIAL.test(name);
  if (
    hasOwnPath ||
    !SERVER.test(words[0] ?? "-") ||
    (version === undefined ? !isOfficial : Number(version) < 18)
  )
    return undefined;
  const problem =
    `does not store its data in a mount at ${OLD_POSTGRES_PATH}, and its image refuses to start with one; ` +
    `mount it at ${HOME}, or name the version of your data in the image's tag`;
  const subject =
    version === undefined
      ? "from version 18 on, which includes latest, PostgreSQL"
      : `${isOfficial ? "" : "unless the image sets PGDATA, "}PostgreSQL ${version}`;
  return { text: `${subject} ${problem}`, isCertain: isOfficial && version !== undefined };
}

/** The major version of PostgreSQL that the tag of an image names. */
export function postgresVersionIn(name: string): string | undefined {
  const { repository, tag } = partsOf(name);
  const pattern = LIKE_POSTGRES.test(repository) ? /^(?:pg)?(.*)/ : /(?:^|[-_.])pg(\d.*)/;
  const rest = pattern.exec(tag)?.[1] ?? "";
  // Up to 9.6, a major version had two numbers.
  const [, version] = /^(9\.\d|9|[12]\d)(?:$|[-_.]|beta|rc)/.exec(rest) ?? [];
  return version === "9" ? "9.6" : version;
}

interface Found extends Pick<Database, "program" | "version"> {
  /** The path of its data, and then those at which it may be given the data of another version. */
  readonly paths: readonly string[];
  /** Whether the name of the image is that of a server. */
  readonly isKnown: boolean;
}

function postgresOf({ name, postgresMajor, postgresPath }: DatabaseImage): Found | undefined {
  const { repository } = partsOf(name);
  const isKnown = LIKE_POSTGRES.test(repository) || EXTENSIONS.test(repository);
  const version = postgresMajor ?? postgresVersionIn(name);
  if (!isKnown && version === undefined) return undefined;
  const own = postgresPath?.startsWith("/") ? [postgresPath] : [];
  return { program: POSTGRESQL, version, isKnown, paths: [...own, ...postgresPaths(repository, version)] };
}

function postgresPaths(repository: string, version: string | undefined): string[] {
  if (repository.includes("bitnami")) return ["/bitnami/postgresql/data"];
  if (repository.endsWith("/timescaledb-ha")) return ["/home/postgres/pgdata/data", `${HOME}/data`];
  if (version === undefined) return [`${HOME}/data`, HOME];
  // Version 18 has moved its data. Beside a mount at the earlier path, it would begin another database.
  return Number(version) < 18 ? [`${HOME}/data`] : [`${HOME}/${version}/docker`, `${HOME}/data`];
}

/** The first two numbers name a series of these programs. */
function otherOf(repository: string, tag: string): Found | undefined {
  const known = OTHERS.find(({ name }) => name.test(repository));
  if (known === undefined) return undefined;
  const { program, path, bitnami } = known;
  const [, series] = /^(\d\d?(?:\.\d+)?)(?:$|[-_.])/.exec(tag) ?? [];
  const version = program === "MongoDB" ? series?.replace(/\.0$/, "") : series;
  const paths = [repository.includes("bitnami") ? `/bitnami/${bitnami}/data` : path];
  return { program, version, isKnown: true, paths };
}

/** The repository begins with a slash. A tag counts also before a digest. */
function partsOf(name: string): { repository: string; tag: string } {
  const { repository, reference } = parseImageName(name.replace(/@.*/s, ""));
  return { repository: `/${repository}`, tag: reference };
}
