/** The folder `manifests` has a file with the `Manifest` of each stack. */
import type { HandOver } from "../../protocol/hand-over-format";
import { sha256 } from "../../../lib/contracts/hash";
import {
  isManifestOf,
  latestManifests,
  type Manifest,
  MANIFEST_PREFIX,
} from "../../../lib/contracts/manifest-format";
import type { Owner } from "../../../lib/contracts/owner";
import type { ManifestRequests } from "../../protocol/requests/manifests";
import { parseJson } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";
import type { Handlers } from "../api/handler";
import { handOverFile, readHandOver } from "../hand-over/files";

const folderOf = ({ paths }: Store): string => `${paths.root}/manifests`;
const fileOf = (host: Store, { id }: Owner): string => `${folderOf(host)}/${sha256(id).slice(0, 16)}.json`;

/** By their files, with those of the masters that this one replaces. A damaged one counts as missing, and the next deploy writes it. */
function storedManifests(host: Store): [file: string, Manifest][] {
  const { files, paths } = host;
  const own = files.list(folderOf(host)).map((name) => `${folderOf(host)}/${name}`);
  const handed = files.list(paths.handOver).filter((name) => name.startsWith(MANIFEST_PREFIX));
  return [
    ...own.map((file) => [file, parseJson<Manifest>(files.read(file))] as const),
    ...handed.map((name) => [handOverFile(host, name), readHandOver(host, name)?.manifest] as const),
  ].filter((entry): entry is [string, Manifest] => entry[1]?.owner !== undefined);
}

const readManifests = (host: Store): Manifest[] =>
  latestManifests(storedManifests(host).map(([, one]) => one));

/**
 * Forgets the manifest of a stack, also that of its lost state.
 *
 * @param retained a file that stays
 */
export function dropManifests(host: Store, owner: Owner, tasks: readonly string[], retained?: string): void {
  for (const [file, manifest] of storedManifests(host))
    if (file !== retained && isManifestOf(manifest, owner, tasks)) host.files.remove(file);
}

/** Masters may have different manifests of a stack, which then need different names. */
export function manifestsHandOver(host: Store): HandOver[] {
  return readManifests(host).map((manifest) => {
    const hash = sha256(JSON.stringify(manifest)).slice(0, 16);
    return { name: `${MANIFEST_PREFIX}${hash}`, hash, manifest };
  });
}

export const MANIFEST_HANDLERS: Handlers<ManifestRequests> = {
  manifests: { isHosted: () => true, run: async (context) => readManifests(context) },
  "store-manifest": {
    async run(context, { manifest }) {
      const { owner, services } = manifest;
      context.files.makeFolder(folderOf(context), 0o700);
      context.files.write(fileOf(context, owner), `${JSON.stringify(manifest)}\n`);
      dropManifests(
        context,
        owner,
        services.map(({ task }) => task),
        fileOf(context, owner),
      );
    },
  },
};
