/** Derives the definitions that this master stores and starts from the specs that deploys upload. */
import { sha256 } from "../../../lib/contracts/hash";
import { taskInfo } from "../../protocol/task-info";
import type { TaskVersion } from "../../../lib/contracts/task-spec";
import { LABELS, type TaskInfo } from "../../runtime/model/definition";

/** The first health check would mostly fail if it came at once, and the next one is seconds away. */
const FIRST_CHECK_SEC = 2;

/** The hash by which launchers tell the versions of a service apart. All its replicas have the same. */
export function hashOf(spec: TaskVersion): string {
  return sha256(JSON.stringify(spec));
}

/** The definition of one task, without the values of its secrets. */
export function derive(spec: TaskVersion, id: string, hash: string): TaskInfo {
  const info = taskInfo(spec, id, hash);
  const own = [
    { key: LABELS.user, value: spec.container?.user ?? "image" },
    { key: LABELS.definition, value: hash },
  ];
  return {
    ...info,
    spec,
    container: withUncachedLatest(info.container),
    health_check: info.health_check && { ...info.health_check, delay_seconds: FIRST_CHECK_SEC },
    labels: { labels: [...info.labels.labels, ...own] },
  };
}

/** Makes agents ask the registry for an image with the tag `latest`, or none, until it is pinned. They pull other tags only once. */
function withUncachedLatest(container: TaskInfo["container"]): TaskInfo["container"] {
  const { mesos } = container;
  if (mesos === undefined || !/(^|\/)[^/:@]+(:latest)?$/.test(mesos.image.docker.name)) return container;
  return { ...container, mesos: { image: { ...mesos.image, cached: false } } };
}
