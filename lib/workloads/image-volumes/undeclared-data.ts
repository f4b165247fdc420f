/** Programs that keep their data in a folder which their image does not declare as a `VOLUME`. That folder counts as one. */
import type { ImageUse } from "./volume-contents";

/** By the end of the image's name. Each folder must be in the image, or its user could not write there. A mount of `part` is enough. */
const FOLDERS: readonly (readonly [name: RegExp, folder: string, part?: string])[] = [
  [/\/(?:azure-sql-edge|mssql\/server)$/, "/var/opt/mssql", "/var/opt/mssql/data"],
  [/\/elasticsearch(?:-oss)?$/, "/usr/share/elasticsearch/data"],
  [/\/opensearch$/, "/usr/share/opensearch/data"],
];

/** Caddy would order its certificates again after each restart, and Let's Encrypt issues only 5 a week. */
const OF_HTTPS: typeof FOLDERS = [[/\/caddy$/, "/data", "/data/caddy"]];

/**
 * Adds such a folder to the image's `VOLUME`. A job gets none, because it is only a client of these programs.
 *
 * @param mounted the paths for which the user has chosen
 * @param servesHttps whether it publishes port 443
 */
export function withUndeclaredData(use: ImageUse, mounted: readonly string[], servesHttps = false): ImageUse {
  const name = `/${use.name.replace(/(?::[^/@]*)?(?:@.*)?$/, "")}`;
  // Bitnami's images have other folders.
  if (use.isJob || name.includes("bitnami")) return use;
  const [, folder, part = folder] =
    [...FOLDERS, ...(servesHttps ? OF_HTTPS : [])].find(([one]) => one.test(name)) ?? [];
  const { volumes } = use.configuration;
  const covers = (path: string) => `${part}/`.startsWith(`${path}/`);
  if (folder === undefined || [...mounted, ...volumes].some(covers)) return use;
  return {
    ...use,
    undeclared: folder,
    configuration: { ...use.configuration, volumes: [...volumes, folder] },
  };
}
