/** Definitions with another image than the declared one, after a pull or a rollback. */
import { sha256 } from "../../../lib/contracts/hash";
import { spreadResource } from "../../protocol/task-info";
import { LABELS, type TaskInfo } from "../../runtime/model/definition";
import { Failure } from "../commands/command";
import { hashOf } from "../model/derivation";

const hashWithImage = (declaredHash: string, image: string): string => sha256(`${declaredHash} ${image}\n`);

/**
 * Launchers distinguish versions of a service by hash, so it gets a new one. With `spread` it also needs another number of that
 * resource, or no new task could start beside an old one. A job keeps its hash, by which its runs are counted.
 */
export function withImage(
  name: string,
  definition: TaskInfo | undefined,
  image: string,
  isService: boolean,
): TaskInfo {
  const [mesos, spec] = [definition?.container?.mesos, definition?.spec];
  if (definition === undefined || mesos === undefined || spec === undefined)
    throw new Failure(`${name}: its definition on this master is damaged, or has no image; deploy again`);
  const docker = { ...mesos.image.docker, name: image };
  const container = { ...definition.container, mesos: { ...mesos, image: { ...mesos.image, docker } } };
  if (!isService) return { ...definition, container };
  const hash = image === spec.image ? hashOf(spec) : hashWithImage(hashOf(spec), image);
  const labels = definition.labels.labels.map((one) =>
    one.key === LABELS.definition ? { ...one, value: hash } : one,
  );
  const resources = definition.resources.map((one) => (one.name === "spread" ? spreadResource(hash) : one));
  return { ...definition, container, resources, labels: { labels } };
}
