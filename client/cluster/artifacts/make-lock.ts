/** Makes a cluster's artifact lock. */
import { type ArtifactLock, isUnpinned } from "../../../lib/contracts/artifact-lock";
import type { ArtifactRoutes } from "../../../lib/contracts/artifact-route";
import type { ImageReader, Inventory, PackageReader } from "./inspector";
import { lockedImage, lockImage } from "./lock-image";
import { type Decision, lockPackage, type Subject } from "./lock-package";
import { packageIdentity } from "./package-offers";

const TITLES = { mesos: "Mesos", weaveImages: "Weave", zooKeeper: "ZooKeeper" } as const;

/**
 * The lock for what the first master has, and the lines that tell the user of it.
 *
 * @throws Error if the master lacks a package and can download none, or a package differs from its index
 */
export async function makeLock(
  { routes, hasFolder }: { readonly routes: ArtifactRoutes; readonly hasFolder: boolean },
  { codename, artifacts }: Inventory,
  reader: PackageReader & ImageReader,
): Promise<{ lock: ArtifactLock; lines: string[] }> {
  const names = (["mesos", "weaveImages", "zooKeeper"] as const).filter(
    (name) => name !== "zooKeeper" || routes.zooKeeper.some(isUnpinned),
  );
  const decide = async (name: keyof typeof TITLES): Promise<Decision> => {
    const installed = artifacts[name];
    const subject = { title: TITLES[name], property: `artifacts.${name}`, routes: routes[name], installed };
    // Users of a folder or a machine image want no downloads, and their machines may have no way to the sources.
    const isUsersCopy =
      installed.source.startsWith("onImage") || (hasFolder && installed.source === "artifactFolder");
    if (name === "weaveImages")
      return isUsersCopy ? lockedImage(subject, installed.identity) : lockImage(subject, reader);
    return isUsersCopy ? copiedPackage(subject) : lockPackage(subject, codename, reader);
  };
  const decisions = await Promise.all(names.map(async (name) => ({ name, ...(await decide(name)) })));
  return {
    lock: Object.fromEntries(decisions.map(({ name, entry }) => [name, entry])),
    lines: decisions.flatMap(({ lines }) => lines),
  };
}

function copiedPackage({ title, installed }: Subject): Decision {
  const identity = packageIdentity(installed.identity);
  const description = [title, identity, "by", installed.source].filter(Boolean).join(" ");
  return { entry: { identity, description, routes: [] }, lines: [`using ${description}`] };
}
