/** A tag such as `latest` moves to other major versions, so `--pull` can change a database although its record stays the same. */
import { type Database, recordedServices } from "../../lib/contracts/data-losses";
import { POSTGRESQL, postgresVersionIn } from "../../lib/contracts/database-images";
import { UPGRADE_PAGE } from "../../machines/protocol/database-versions";
import { parseImageName } from "../../lib/contracts/image-name";
import type * as Builders from "../../lib/contracts/lookup/local-builders";
import type * as Registry from "../../lib/contracts/lookup/registry";
import type * as Requests from "../../lib/contracts/lookup/requests";
import type { Pulled } from "./pull/new-digests";
import type { Change } from "./summary/changes";

/** The `PG_MAJOR` of each image, if it can be read. */
export type MajorLookup = (images: readonly string[]) => (string | undefined)[];

/**
 * Compares the versions of PostgreSQL in the old and the new digest of each such tag.
 *
 * @returns a note for each database whose new version is not known
 * @throws Error if PostgreSQL would get another major version
 */
export function checkPulledDatabases(
  changes: readonly Change[],
  pulled: readonly Pick<Pulled, "pulls" | "pins">[],
  lookUp: MajorLookup = fetchMajors,
): string[] {
  return pulled.flatMap(({ pulls, pins }) =>
    pulls.flatMap(({ name, cluster, from, to }) => {
      const database = declaredDatabase(changes, name, cluster);
      const tag = pins.find((pin) => pin.name === name)?.tag ?? "";
      if (database === undefined) return [];
      const isPostgres = database.program === POSTGRESQL;
      if ((isPostgres ? postgresVersionIn(tag) : database.version) !== undefined) return [];
      const images = [to, from ?? []].flat().map((digest) => `${tag}@${digest}`);
      const [next, live = database.version] = isPostgres ? lookUp(images) : [];
      if (next !== undefined && next === live) return [];
      if (next === undefined || live === undefined || database.isConverter)
        return `${name} may get another major version of ${database.program}, because its tag names none; make a backup first`;
      throw new Error(
        `--pull would take ${name} from PostgreSQL ${live} to ${next}, which cannot read its data. This stack was not changed.\n` +
          `To keep version ${live}, name it in the image's tag. To change the version, dump and load the data: see ${UPGRADE_PAGE}`,
      );
    }),
  );
}

function declaredDatabase(changes: readonly Change[], name: string, cluster?: string): Database | undefined {
  return changes
    .flatMap((one) => (one.cluster === cluster ? recordedServices(one.block?.input) : []))
    .find(({ task }) => task === name)?.database;
}

/** As a synth does. Most deploys never load that code. */
export function fetchMajors(images: readonly string[]): (string | undefined)[] {
  const { env } = process;
  if (env.CDKTF_MESOS_IMAGE_LOOKUP === "off") return [];
  const { fetchConfiguration: askRegistry } =
    require("../../lib/contracts/lookup/registry") as typeof Registry;
  const { converse } = require("../../lib/contracts/lookup/requests") as typeof Requests;
  const { storedLogins } = require("../../lib/contracts/lookup/local-builders") as typeof Builders;
  const loginFor = storedLogins(env);
  const questions = images.map((image) => askRegistry(parseImageName(image), loginFor));
  return converse(questions, env).map(({ postgresMajor }) => postgresMajor);
}
