import { own } from "../reading/tree";
import type { ComposeService } from "./service";

/** The folders of databases that files often run without any volume. A wrong entry only causes a warning, and prevents moves. */
const FOLDERS: Readonly<Record<string, string>> = {
  "azure-sql-edge": "/var/opt/mssql/data",
  "mssql/server": "/var/opt/mssql/data",
  elasticsearch: "/usr/share/elasticsearch/data",
  opensearch: "/usr/share/opensearch/data",
};

/**
 * Warns of a database that writes to its container's own files. Docker keeps those until it recreates the container; a task loses them
 * at each restart.
 *
 * @param covered the paths of its mounts, and of its image's `VOLUME`
 */
export function reportUndeclaredData(service: ComposeService, covered: readonly string[]): void {
  const folder = knownDataFolder(service);
  if (folder === undefined || service.options.keepImageVolumes === false) return;
  if (!covered.some((path) => `${folder}/`.startsWith(`${path}/`)))
    service.report(
      "warning",
      [],
      `it loses its data at each restart, unless its image has a VOLUME for that; mount a volume at ${folder}`,
    );
}

/** The folder with the data of a service, if its image is one of those databases. */
export function knownDataFolder({ keys, options }: ComposeService): string | undefined {
  const [name = ""] = (options.image ?? keys.image ?? "").split("@");
  // Bitnami's images have other folders.
  if (name.includes("bitnami")) return undefined;
  const parts = name.split("/").map((part) => part.split(":")[0]);
  return own(FOLDERS, parts.slice(-2).join("/")) ?? own(FOLDERS, parts.at(-1) ?? "");
}
