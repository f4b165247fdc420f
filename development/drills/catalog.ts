import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { type DeclaredCluster, session } from "../../__tests__/drills/harness/session";

const DRILLS = join(__dirname, "../../__tests__/drills");

/** A cluster, and where it is declared. */
export interface ListedCluster extends DeclaredCluster {
  /** The name of its folder. */
  readonly part: string;
  readonly file: string;
}

/** Names of the folders that have drills. */
export function partNames(): string[] {
  const folders = readdirSync(DRILLS, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return folders.map(({ name }) => name).filter((name) => filesOf(name).length > 0);
}

/** Loads the files of some parts without playing anything. A process can do that once for each part. */
export function readCatalog(parts: readonly string[]): ListedCluster[] {
  return parts.flatMap((part) =>
    filesOf(part).flatMap((file) => declaredIn(file).map((cluster) => ({ ...cluster, part, file }))),
  );
}

function filesOf(part: string): string[] {
  const names = readdirSync(join(DRILLS, part)).filter((name) => name.endsWith(".cluster.ts"));
  return names.map((name) => join(DRILLS, part, name));
}

function declaredIn(file: string): DeclaredCluster[] {
  session.catalog = [];
  try {
    createRequire(__filename)(file);
    return session.catalog;
  } finally {
    session.catalog = undefined;
  }
}
