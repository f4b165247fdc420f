import { Command } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import {
  queryImages,
  chooseVersion,
  type FolderImage,
  versionsNamed,
} from "../../client/cluster/image-versions";
import { mastersOf } from "../../client/cluster/launcher";
import { operating } from "../../client/cluster/operations";
import { queryPins } from "../../client/cluster/pins";
import { replicasOf, isStopped } from "../../client/cluster/replicas";
import { becomesHealthy } from "../../client/cluster/service-control";
import { membersOf } from "../../client/cluster/service-names";
import { applicationImages, chooseImages, tagImages } from "../../client/cluster/tag-versions";
import { clusterHelp } from "../command-line/help";
import { declarationsOn } from "../deploy/summary/masters";
import { COMMAND, print, progress, warn } from "../../client/terminal/print";
import { newSignature } from "../../client/cluster/releases/checkout";
import {
  redeployAdvice,
  tasksAtCommit,
  versionAtCommit,
} from "../../client/cluster/releases/commit-versions";
import { fetchHistory } from "../../client/cluster/releases/history";
import type { LiveTask, Signature } from "../../lib/contracts/release-format";

const HELP = `${clusterHelp("all services run that version", "a service did not become healthy, and has returned to its last version; or a master was not reached")}

Examples:
  $ npx ${COMMAND} rollback
  $ npx ${COMMAND} rollback postgres:17
  $ npx ${COMMAND} rollback web --to 7af955
  $ npx ${COMMAND} rollback --to 5be2d13      all images from folders, as that commit had them`;

export const command: Command = new Command("rollback")
  .description(
    "Return to an earlier version of an image from a folder, or to the digest that a tag had before deploy --pull. " +
      "Services are updated replica by replica. Their settings and their data stay as they are.",
  )
  .argument(
    "[image-or-service]",
    "an image, or a service, a job or an application that uses it (default: the only image with versions)",
  )
  .option(
    "--to <version-or-commit>",
    "a version as 'images' lists it, or its beginning; or a commit that 'releases' lists (default: the one before the one that runs)",
  )
  .addHelpText("after", HELP)
  .action(rollback);

/**
 * Switches all services and jobs that use an image to another version of it, one after another. A service that does not become healthy
 * returns to its last version, and the exit code is 1.
 */
async function rollback(name: string | undefined, { to }: { to?: string }): Promise<void> {
  const deployed = await cluster();
  const [folders, pins] = await Promise.all([queryImages(deployed), queryPins(deployed)]);
  const isImage =
    name === undefined || folders.some((one) => one.name === name) || pins.some(({ tag }) => tag === name);
  const members = isImage ? [] : await deployedMembers(deployed, name);
  const atCommit = await tasksAt(deployed, to, [...folders, ...tagImages(pins)], name);
  const built = folders.filter(({ users }) => users.some((user) => atCommit?.has(user.name)));
  const named = () =>
    name !== undefined && members.length > 0
      ? applicationImages(folders, pins, name, members)
      : chooseImages(folders, pins, name);
  // A commit stands for all its builds. The digest of a tag is no part of it, so a service with one must be named.
  const isWhole = name === undefined || members.length > 0;
  const ofCommit = isWhole ? imagesOf(built, name === undefined ? undefined : members) : [];
  const images = ofCommit.length > 0 ? ofCommit : named();
  const switches = images.flatMap((one) => {
    const version = atCommit ? versionAtCommit(one, atCommit, to as string) : chooseVersion(one, to);
    return one.users.map((user) => ({ user, ...version }));
  });
  for (const { name: task, tag } of ofCommit.length > 0 ? pins : []) {
    const former = atCommit?.get(task)?.image?.replace(/@.*/, "") ?? tag;
    if (former !== tag && (name === undefined || members.includes(task)))
      warn(`${task} keeps ${tag}, although the commit had ${former}; ${redeployAdvice(to as string)}`);
  }
  switches.sort((one, other) => Number(one.user.isJob) - Number(other.user.isJob));
  if (switches.some(({ user }) => user.isJob))
    progress("note: a job uses this image too; if it has migrated your data, that is not undone");
  const names = switches.map(({ user }) => user.name);
  if (!(await operating(deployed, { kind: "rollback", names }, () => switchAll(deployed, switches)))) return;
  if (images.some((one) => "isTag" in one)) print("This holds until the next deploy --pull.");
  else if (switches.some(({ image }) => !images.some(({ versions }) => versions[0]?.image === image)))
    print("This holds until you deploy a change of the folder or of these tasks, or replace a master.");
}

/**
 * The services and jobs as a commit has deployed them; undefined unless `--to` names a commit.
 *
 * @throws Error if it names no version either, and a later error would only ask for an image
 */
async function tasksAt(
  deployed: DeployedCluster,
  to: string | undefined,
  images: readonly FolderImage[],
  name: string | undefined,
): Promise<Map<string, LiveTask> | undefined> {
  if (to === undefined || images.some((one) => versionsNamed(one, to).length > 0)) return undefined;
  const tasks = tasksAtCommit(await fetchHistory(deployed), to);
  if (tasks.size > 0) return tasks;
  if (name !== undefined || images.length <= 1) return undefined;
  throw new Error(
    `--to must be a commit that releases lists, or a version that images lists, got ${JSON.stringify(to)}`,
  );
}

/** @param members the users that count; by default all */
function imagesOf(images: readonly FolderImage[], members?: readonly string[]): FolderImage[] {
  return images
    .map((one) => ({ ...one, users: one.users.filter(({ name }) => members?.includes(name) ?? true) }))
    .filter(({ users }) => users.length > 0);
}

interface ImageSwitch {
  readonly user: { readonly name: string; readonly image: string; readonly isJob?: boolean };
  readonly image: string;
  readonly tag: string;
}

/** @returns false if a service has returned to its last version */
async function switchAll(deployed: DeployedCluster, switches: readonly ImageSwitch[]): Promise<boolean> {
  const by = newSignature();
  for (const { user, image, tag } of switches) {
    if (tag === "unknown")
      warn(
        `the earlier digest of ${image} is not known, so ${user.name} gets the image that its agent has for that tag`,
      );
    await setImage(deployed, user.name, image, by);
    if (user.isJob || (await replicasOf(deployed, user.name)).every(isStopped)) {
      print(`${user.name} has version ${tag} when it next runs`);
    } else if (await becomesHealthy(deployed, user.name)) {
      print(`${user.name} runs version ${tag}`);
    } else {
      await setImage(deployed, user.name, user.image, newSignature());
      warn(`${user.name} did not become healthy with ${tag}, and returns to its last version`);
      return false;
    }
  }
  return true;
}

/** The services and jobs of an application; none if the name means something else. */
async function deployedMembers(cluster: DeployedCluster, typed: string): Promise<string[]> {
  const declared = [...((await declarationsOn(cluster))?.values() ?? [])];
  const known = declared.map(({ name, spec }) => ({ service: name, application: spec?.application }));
  return membersOf(typed, known).map(({ service }) => service);
}

async function setImage(cluster: DeployedCluster, name: string, image: string, by: Signature): Promise<void> {
  const masters = mastersOf(cluster);
  // This computer's clock may be wrong, so the largest generation that a master proposes counts.
  const proposed = (await masters.each("next-generation", { name })).flatMap(({ result }) => result ?? []);
  if (proposed.length === 0) throw new Error(`no master answers; see: npx ${COMMAND} status`);
  const { missed } = await masters.all("set-image", { name, image, generation: Math.max(...proposed), by });
  if (missed.length === 0) return;
  warn(`not reached: ${missed.join(", ")}; repeat this with --to when they are back`);
  process.exitCode = 1;
}
