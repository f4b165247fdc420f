import { isFolderImage } from "../../../lib/contracts/pin-format";
import { readDefinition, readService } from "../../model/declared";
import { labelOf, parseJson, type TaskInfo } from "../../model/definition";
import { currentOf } from "../../pins/current";
import { noteImage } from "../../pins/history";
import { withImage } from "../../pins/other-image";
import { isDigest, pinFile, tagOf } from "../../pins/pins";
import { changing, type Command, type Context, Failure, requireName } from "../command";
import { switchTo } from "../services/roll-back";
import { isJob, requireCurrent, requireUndamaged } from "../services/service-files";
import { isChangedAfter } from "../services/wanted";

/**
 * Gives a service or a job another version of its image, and leaves all else as declared. A service is updated replica by replica; one
 * that is stopped gets the image all the same. An image from a folder holds until a deploy installs the definition again, and a digest
 * of a tag until the next pull.
 */
export const setImage: Command = {
  usage: "SERVICE_OR_JOB IMAGE GENERATION",
  accepts: (args) =>
    args.length === 3 && /^[\w./:@-]+$/.test(args[1] ?? "") && /^\d{14}$/.test(args[2] ?? ""),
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
  leaveDigest(context, job, image);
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
  // A master that has only missed this same command catches up.
  const hashes = new Set(definitions.map((one) => labelOf(one, "definition")));
  const view = await context.launcher.view(0, name);
  const tasks = view.tasks.filter(({ hash }) => !hashes.has(hash));
  requireCurrent(context, service.wanted, { tasks });
  leaveDigest(context, name, image);
  await switchTo(context, service, definitions, generation);
}

/** Notes the digest that a tag has now, so that a later rollback can return to it. */
function leaveDigest(context: Context, name: string, image: string): void {
  if (isFolderImage(image)) return;
  const current = currentOf(context, name);
  const [tag = "", digest] = image.split("@");
  if (
    current === undefined ||
    tag !== tagOf(current.definition) ||
    (digest !== undefined && !isDigest(digest))
  )
    throw new Failure(`${name}: ${image} is no version of its image`);
  noteImage(context, name, current);
  if (digest === undefined) context.files.remove(pinFile(context, name, tag));
}
