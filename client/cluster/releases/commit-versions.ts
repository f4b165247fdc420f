/** Finds the images that a commit has deployed, for `rollback --to`. */
import type { History, LiveTask } from "../../../lib/contracts/release-format";
import { versionsIn } from "../../../machines/protocol/release-history";
import type { FolderImage, ImageVersion } from "../image-versions";

/**
 * The last version of each service and job that came from a commit. There are none if the text names no commit of the history.
 *
 * @param typed as `releases` shows it, or with more digits
 */
export function tasksAtCommit(history: History, typed: string): Map<string, LiveTask> {
  const [, id, dirty] = /^([0-9a-f]{7,})(-dirty)?$/.exec(typed) ?? [];
  const withDirt = (isDirty: boolean) =>
    versionsIn(history).filter(({ commit, project }) =>
      [commit, project].some((one) => id !== undefined && one?.id.startsWith(id) && one.isDirty === isDirty),
    );
  const exact = withDirt(dirty !== undefined);
  const all = (exact.length > 0 ? exact : withDirt(true)).filter(({ isRemoved }) => !isRemoved);
  // A version that has served wins over one that has never started.
  const [failed, served] = [true, false].map((is) =>
    all.filter(({ servedAt }) => (servedAt === null) === is),
  );
  return new Map([failed ?? [], served ?? []].flat().map((task) => [task.name, task]));
}

/**
 * The version of an image that its users had at a commit.
 *
 * @throws Error if they had none, or the cluster no longer keeps it
 */
export function versionAtCommit(
  { name, users, versions }: FolderImage,
  tasks: ReadonlyMap<string, LiveTask>,
  typed: string,
): ImageVersion {
  const [task] = users.flatMap((user) => tasks.get(user.name) ?? []);
  const found = versions.find(({ image }) => [task?.image, `${task?.image}@${task?.digest}`].includes(image));
  if (found !== undefined) return found;
  const reason = task
    ? `the cluster no longer keeps the version of ${name} from`
    : `${name} was not deployed from`;
  throw new Error(`${reason} the commit ${typed}; ${redeployAdvice(typed)}`);
}

/** The way back to a commit that also restores the settings. */
export function redeployAdvice(typed: string): string {
  return `to deploy that commit, run: git checkout ${typed.replace(/-dirty$/, "")} && npx cdktf-mesos deploy --allow-older`;
}
