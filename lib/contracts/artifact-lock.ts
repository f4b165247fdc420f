/**
 * The artifact lock: the Mesos and Weave that a cluster's first master has got, with checksums. Terraform's state keeps it, and each
 * machine gets it before it joins.
 */
import type { ArtifactName, ArtifactRoute, DownloadRoute, ImageRoute } from "./artifact-route";

/** Where a machine has its copy. */
export const ARTIFACT_LOCK_PATH = "/etc/cdktf-mesos/artifacts.lock";

/** Space for the lock in the secret of a group that AWS scales: characters of base64, after gzip. */
export const ARTIFACT_LOCK_CHARACTERS = 2_400;

/** A source whose content a checksum fixes. For an image, `sha256` is its identity. */
export type PinnedRoute = (DownloadRoute | ImageRoute) & {
  readonly sha256: string;
  /** That of the artifact which it delivers. */
  readonly identity: string;
};

/** The lock's entry for an artifact. */
export interface LockedArtifact {
  /** A package's version without the name of its system, or the checksum of an image's files; empty if it is unknown. */
  readonly identity: string;
  /** Names it for people. */
  readonly description: string;
  /** The sources for a machine whose boot has got none, or another one. */
  readonly routes: readonly PinnedRoute[];
}

/** Node has no entry, because it always has a checksum. ZooKeeper has one only if a source of it lacks one. */
export type ArtifactLock = Readonly<Partial<Record<ArtifactName, LockedArtifact>>>;

/** Whether a source of a package has neither a key nor a checksum. Machines take nothing from it until the lock has pinned that. */
export function isUnpinned(route: ArtifactRoute): boolean {
  return route.kind === "apt" ? !route.keyFingerprint : route.kind === "download" && !route.sha256;
}
