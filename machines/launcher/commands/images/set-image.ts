import { isFolderImage } from "../../../protocol/pin-format";
import { labelOf } from "../../../runtime/model/definition";
import { type Handler, Refusal } from "../../api/handler";
import { jobFile, readJobDefinition } from "../../jobs/job-files";
import { withCommit } from "../../model/commit-variable";
import { readDefinition, readService } from "../../model/declared";
import { currentOf } from "../../pins/current";
import { noteImage } from "../../pins/history";
import { withImage } from "../../pins/other-image";
import { isDigest, pinFile, tagOf } from "../../pins/pins";
import { recordImage } from "../../releases/record";
import { formerCommit } from "../../releases/version-commit";
import { withTaskLock, type Context, Failure, requireName } from "../command";
import { isJob, requireCurrent, requireUndamaged } from "../services/service-files";
import { switchTo } from "../services/switch-to";
import { isChangedAfter } from "../services/wanted";

export const setImage: Handler<"set-image"> = {
  async run(context, { name: given, image, generation, by }) {
    const name = requireName(given);
    if (!/^[\w./:@-]+$/.test(image) || !/^\d{14}$/.test(`${generation}`))
      throw new Refusal("bad-request", `${name} needs the name of an image, and a generation of 14 digits`);
    await withTaskLock(context, name, () =>
      isJob(context, name) ? setOfJob(context, name, image) : setOfService(context, name, image, generation),
    );
    await recordImage(context, name, by);
  },
};

async function setOfJob(context: Context, job: string, image: string): Promise<void> {
  const changed = withImage(job, readJobDefinition(context, job), image, false);
  const definition = withCommit(changed, formerCommit(context, job, changed));
  leaveDigest(context, job, image);
  context.files.write(jobFile(context, job, "json"), `${JSON.stringify(definition)}\n`);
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
  const changed = service.wanted.map(({ id }) => withImage(name, readDefinition(context, id), image, true));
  const commit = changed[0] && formerCommit(context, name, changed[0]);
  const definitions = changed.map((one) => withCommit(one, commit));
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
