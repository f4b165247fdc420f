import { launcherScript } from "../cluster-client/launcher-directory";
import { COMMAND } from "../terminal/command-name";
import { shellWord } from "../terminal/shell-word";
import { copiesOf, isStopped } from "../cluster-client/replicas";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { onLaunchers } from "../cluster-client/service-control";
import { isWellInTime } from "./start";
import { askImages, chooseImage, chooseVersion } from "../cluster-client/image-versions";

/**
 * Gives all services and jobs with an image from a folder another version of it, one after another. A service that does not become healthy
 * gets its version back, and the exit code is 1.
 */
export async function rollback(
  cluster: DeployedCluster,
  name: string | undefined,
  { to }: { to?: string },
): Promise<void> {
  const folder = chooseImage(await askImages(cluster), name);
  const { image, tag } = chooseVersion(folder, to);
  const jobsLast = [...folder.users].sort((one, other) => Number(one.isJob) - Number(other.isJob));
  for (const user of jobsLast) {
    await setImage(cluster, user.name, image);
    if (user.isJob || copiesOf(cluster, user.name).every(isStopped)) {
      process.stdout.write(`${user.name} has version ${tag} when it next runs\n`);
    } else if (isWellInTime(cluster, user.name)) {
      process.stdout.write(`${user.name} runs version ${tag}\n`);
    } else {
      await setImage(cluster, user.name, user.image);
      process.stderr.write(
        `${COMMAND}: ${user.name} did not become healthy with ${tag}, and returns to its last version\n`,
      );
      return;
    }
  }
  if (image !== folder.versions[0]?.image)
    process.stdout.write(
      "This holds until you deploy a change of the folder or of these tasks, or replace a master.\n",
    );
}

async function setImage(cluster: DeployedCluster, name: string, image: string): Promise<void> {
  const generation = new Date().toISOString().replace(/\D/g, "").slice(0, 14);
  const missed = await onLaunchers(
    cluster,
    launcherScript("set-image", shellWord(name), shellWord(image), generation),
  );
  if (missed.length > 0)
    process.stderr.write(
      `${COMMAND}: not reached: ${missed.join(", ")}; repeat this with --to when they are back\n`,
    );
}
