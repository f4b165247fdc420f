/** Records changes in the history. Call these after the change: they read the versions from this master's definitions. */
import { isFolderImage } from "../../protocol/pin-format";
import type {
  History,
  Origin,
  Release,
  ReleasedTask,
  Signature,
} from "../../../lib/contracts/release-format";
import {
  changesVersions,
  liveAt,
  mergedHistory,
  mergedRelease,
  NO_HISTORY,
  servingAt,
  versionsIn,
} from "../../protocol/release-history";
import type { ParamsOf } from "../../protocol/requests";
import { imageOf, labelOf, parseJson } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import { imagesFolder } from "../commands/images/image-store";
import { isJob } from "../commands/services/service-files";
import { plainLine, rounded } from "../events/changes";
import { currentOf } from "../pins/current";
import { digestOf } from "../pins/pins";
import { changeHistory, readLive } from "./history-file";

type Content = Pick<Release, "action" | "detail" | "tasks" | "kept">;

/** A deploy has installed a service or a job. */
export async function recordInstallation(host: Host, name: string, by?: Signature): Promise<void> {
  if (by === undefined) return;
  const tasks = versionsOf(host, [name]).map((task) => ({ ...task, ...originOf(by) }));
  await record(host, by, () => ({ action: "deploy", tasks }));
}

/** A deploy has removed one, or `stop --remove`, which has no stack. */
export async function recordRemoval(host: Host, name: string, by?: Signature): Promise<void> {
  if (by === undefined) return;
  await record(host, by, () => ({
    action: by.stack === undefined ? "remove" : "deploy",
    tasks: [{ name, time: now(host), isRemoved: true }],
  }));
}

/** The command `rollback` has given it another image. Another digest of a tag is no other commit, and deploys keep it. */
export async function recordImage(host: Host, name: string, by?: Signature): Promise<void> {
  if (by === undefined) return;
  const declared = currentOf(host, name)?.definition.spec?.image;
  await record(host, by, (history) => ({
    action: "rollback",
    tasks: versionsOf(host, [name]).map((task) =>
      isFolderImage(task.image)
        ? { ...withFormerOrigin(history, task), isRolledBack: task.image !== declared || undefined }
        : { ...task, ...originOf(liveAt(history).get(name)) },
    ),
  }));
}

/** The masters have undone the update with this generation. All of them record it under the same id. */
export async function recordUndo(host: Host, name: string, generation: number, cause: string): Promise<void> {
  if (!readLive(host)?.tasks.some((task) => task.name === name)) return;
  await record(host, { id: `${name}-${generation}` }, (history) => ({
    action: "rollback",
    detail: cause,
    tasks: versionsOf(host, [name]).map((task) => ({
      ...withFormerOrigin(history, task),
      isRolledBack: true,
    })),
  }));
}

/** A deploy has begun, and the masters may have repeated updates of these services that they had undone. */
export async function recordRepetitions(host: Host, names: readonly string[], by?: Signature): Promise<void> {
  if (by === undefined) return;
  const undone = (readLive(host)?.tasks ?? []).filter(
    ({ name, isRolledBack }) => isRolledBack && names.includes(name),
  );
  const repeated = undone.flatMap(({ name, hash }) =>
    versionsOf(host, [name]).filter((task) => task.hash !== hash),
  );
  if (repeated.length === 0) return;
  await record(host, by, (history) => ({
    action: "deploy",
    tasks: repeated.map((task) => withFormerOrigin(history, task)),
  }));
}

/** A command has acted on these services or jobs, and has left their versions as they are. */
export function recordChange(
  host: Host,
  { by, action, names, detail }: ParamsOf<"record-change">,
): Promise<void> {
  return record(host, by, (history) => {
    const live = liveAt(history);
    const tasks = versionsOf(host, names).map((task) => ({ ...task, ...originOf(live.get(task.name)) }));
    return { action: plainLine(action), detail, tasks };
  });
}

/** A deploy is complete, so the tasks that it has not changed are as its commit declares them, unless they were rolled back. */
export function recordReleaseOnMasters(
  host: Host,
  { by, declared }: ParamsOf<"record-release">,
): Promise<void> {
  return record(host, by, (history) => {
    const live = liveAt(history);
    const groups = declared.map(({ names, ...origin }) => {
      const isBehind = (name: string): boolean => {
        const known = live.get(name);
        return !known?.isRolledBack && JSON.stringify(originOf(known)) !== JSON.stringify(originOf(origin));
      };
      const unknown = versionsOf(
        host,
        names.filter((name) => !live.has(name)),
      );
      return {
        tasks: unknown.map((task) => ({ ...task, ...origin })),
        kept: { time: now(host), ...origin, names: names.filter((name) => live.has(name) && isBehind(name)) },
      };
    });
    return {
      action: "deploy",
      tasks: groups.flatMap(({ tasks }) => tasks),
      kept: groups.map(({ kept }) => kept).filter(({ names }) => names.length > 0),
    };
  });
}

/** An agent has reported the digest of a tag, which was not known when the task was installed. */
export async function recordDigest(host: Host, name: string, tag: string, digest: string): Promise<void> {
  const live = readLive(host)?.tasks.find((task) => task.name === name);
  if (live === undefined || live.image !== tag || live.digest !== undefined) return;
  await amend(host, (task) => task.name === name && task.hash === live.hash && !task.digest && { digest });
}

/** Adds what was not known yet to the recorded versions. */
export function amend(
  host: Host,
  news: (task: ReleasedTask) => Partial<ReleasedTask> | false,
): Promise<void> {
  const amended = <Task extends ReleasedTask>(task: Task): Task => ({ ...task, ...news(task) });
  return changeHistory(host, (history) => ({
    ...history,
    base: history.base.map(amended),
    releases: history.releases.map((release) => ({ ...release, tasks: release.tasks.map(amended) })),
  }));
}

function record(
  host: Host,
  { ancestries = [], ...by }: Signature,
  contentFor: (history: History) => Content,
): Promise<void> {
  return changeHistory(host, (history) => {
    const { detail, ...content } = contentFor(history);
    const serving = servingAt(history);
    const isUpdate = ({ name, hash }: ReleasedTask): boolean =>
      changesVersions(content) &&
      hash !== undefined &&
      hash !== serving.get(name)?.hash &&
      !isJob(host, name);
    const tasks = content.tasks.map((task) => (isUpdate(task) ? { ...task, servedAt: null } : task));
    // Ignored files belong to single tasks.
    const part: Release = {
      ...by,
      ignoredFiles: undefined,
      time: now(host),
      ...content,
      tasks,
      detail: detail && plainLine(detail),
    };
    const isKnown = history.releases.some(({ id }) => id === by.id);
    const releases = isKnown
      ? history.releases.map((one) => (one.id === by.id ? mergedRelease(part, one) : one))
      : [...history.releases, part];
    return mergedHistory([
      { ...history, releases },
      { ...NO_HISTORY, ancestries },
    ]);
  });
}

const now = ({ clock }: Host): number => rounded(clock.now());

const originOf = ({ commit, project, ignoredFiles }: Origin = {}): Origin => ({
  commit,
  project,
  ignoredFiles,
});

/** The versions that this master wants. It leaves out the names that it does not know. */
function versionsOf(host: Host, names: readonly string[]): ReleasedTask[] {
  return names.flatMap((name) => {
    const { definition } = currentOf(host, name) ?? {};
    if (definition === undefined) return [];
    const image = imageOf(definition);
    const digest = digestOf(host, name, definition) ?? image?.split("@")[1] ?? storedDigest(host, image);
    return {
      name,
      application: definition.spec?.application,
      time: now(host),
      image,
      digest,
      hash: labelOf(definition, "definition"),
    };
  });
}

function storedDigest(host: Host, image = ""): string | undefined {
  if (!isFolderImage(image)) return undefined;
  const manifest = host.files.read(`${imagesFolder(host)}/manifests/${image.replace(/.*\//, "")}`);
  return parseJson<{ config?: { digest?: string } }>(manifest)?.config?.digest;
}

/** Gives a version that has come back the commits that it last had, or else those of its image. The history may have neither. */
function withFormerOrigin(history: History, task: ReleasedTask): ReleasedTask {
  const own = versionsIn(history).filter(({ name }) => name === task.name);
  const withImage = own.filter(({ image }) => image === task.image).reverse();
  return { ...task, ...originOf(withImage.find(({ hash }) => hash === task.hash) ?? withImage[0]) };
}
