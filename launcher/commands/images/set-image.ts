import { readDefinition, readService } from "../../model/declared";
import { imageOf, labelOf, LABELS, parseJson, type Ranges, type TaskInfo } from "../../model/definition";
import { changing, type Command, type Context, Failure, requireName } from "../command";
import { switchTo } from "../services/roll-back";
import { isJob, requireUndamaged } from "../services/service-files";
import { isChangedAfter } from "../services/wanted";
import { sha256 } from "../upload";
import { isFolderImage } from "./versions";

/** Size of the range of the resource `spread` that an agent offers, as in lib/mesos/workloads/placement/spread.ts. */
const SPREAD_NUMBERS = 1_000_000;

/**
 * Gives a service or a job another version of its image, and leaves all else as declared. A service is updated replica by replica; one
 * that is stopped gets the image all the same. That holds until a deploy installs the definition again.
 */
export const setImage: Command = {
  usage: "SERVICE_OR_JOB IMAGE GENERATION",
  accepts: (args) => args.length === 3 && isFolderImage(args[1]) && /^\d{14}$/.test(args[2] ?? ""),
  async run(context, [given, image = "", generation]) {
    const name = requireName(given);
    await changing(context, name, () =>
      isJob(context, name)
        ? setOfJob(context, name, image)
        : setOfService(context, name, image, Number(generation)),
    );
  },
};

async function setOfJob(context: Context, job: string, image: string): Promise<void> {
  const file = `${context.paths.jobs}/${job}.json`;
  const definition = withImage(job, parseJson<TaskInfo>(context.files.read(file)), image, false);
  context.files.write(file, `${JSON.stringify(definition)}\n`);
  await context.launcher.reload(job);
}

async function setOfService(
  context: Context,
  name: string,
  image: string,
  generation: number,
): Promise<void> {
  const service = readService(context, name);
  requireUndamaged(service);
  if (service.wanted.length === 0)
    throw new Failure(`${name}: this master has no definition of it; deploy again`);
  if (isChangedAfter(service, generation))
    throw new Failure(`${name} was changed after ${generation} in UTC; try again when no deploy is running`);
  const definitions = service.wanted.map(({ id }) =>
    withImage(name, readDefinition(context, id), image, true),
  );
  await switchTo(context, service, definitions, generation);
}

const isSpread = (resource: TaskInfo["resources"][number]): resource is Ranges => resource.name === "spread";

/**
 * Launchers distinguish versions of a service by hash, so it gets a new one. With `spread` it also needs another number of that
 * resource, or no new task could start beside an old one. A job keeps its hash, by which its runs are counted.
 */
function withImage(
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
          sha256(`${declaredHash} ${image}\n`),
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
