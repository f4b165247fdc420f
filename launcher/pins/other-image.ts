/** Definitions with another image than the declared one, after a pull or a rollback. */
import { SPREAD_NUMBERS } from "../../lib/contracts/definition-format";
import { Failure } from "../commands/command";
import { sha256 } from "../commands/upload";
import { imageOf, labelOf, LABELS, type Ranges, type TaskInfo } from "../model/definition";

export const hashWithImage = (declaredHash: string, image: string): string =>
  sha256(`${declaredHash} ${image}\n`);

const isSpread = (resource: TaskInfo["resources"][number]): resource is Ranges => resource.name === "spread";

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
  const mesos = definition?.container?.mesos;
  if (definition === undefined || mesos === undefined)
    throw new Failure(`${name}: its definition on this master is damaged, or has no image; deploy again`);
  const { container, resources, labels } = definition;
  const declared = declaredOf(definition);
  const [declaredImage, declaredHash = "-", declaredSpread] = declared.split(" ");
  const isOther = image !== declaredImage;
  const [hash, spread] =
    isOther && isService
      ? [
          hashWithImage(declaredHash, image),
          parseInt(sha256(`${declaredSpread} ${image}\n`).slice(0, 12), 16) % SPREAD_NUMBERS,
        ]
      : [declaredHash, Number(declaredSpread)];
  const ranges = { range: [{ begin: spread, end: spread }] };
  const kept = labels.labels
    .filter(({ key }) => key !== LABELS.declared)
    .map((label) => (label.key === LABELS.definition ? { ...label, value: hash } : label));
  const docker = { ...mesos.image.docker, name: image };
  return {
    ...definition,
    container: { ...container, mesos: { ...mesos, image: { ...mesos.image, docker } } },
    resources: resources?.map((resource) => (isSpread(resource) ? { ...resource, ranges } : resource)),
    labels: { ...labels, labels: isOther ? [...kept, { key: LABELS.declared, value: declared }] : kept },
  };
}

/** The image, the hash and the number of `spread` that the deploy has declared. */
function declaredOf(definition: TaskInfo): string {
  const spread = definition.resources?.find(isSpread)?.ranges.range[0]?.begin ?? 0;
  const hash = labelOf(definition, "definition") ?? "-";
  return labelOf(definition, "declared") ?? `${imageOf(definition)} ${hash} ${spread}`;
}
