import { NODE_ENV_PATH, NODE_JS_CHECKSUM, NODE_JS_FOLDER } from "../../../../lib/contracts/file-paths";
import { namesWith } from "../../../runtime/model/paths";
import type { Host } from "../../../runtime/system/ports";
import type { Handler } from "../../api/handler";
import { dropManifests } from "../../manifests/manifests";
import { readServices } from "../../model/declared";
import { uninstallRoutes } from "../../routes/service-routes";
import { unlinkAssets } from "../assets";
import type { Context } from "../command";
import { awaitAllGone, stillRuns } from "../ending";
import { removeJob } from "../jobs/remove-job";
import { namesOwnedBy, type Owner, readClaims } from "../owners";
import { endOutgoing } from "../services/outgoing";
import { removeOwnedTask } from "../services/remove-task";
import { logStopped, stopTasks } from "../services/stop-task";
import { removeImageStore } from "./programs";
import { installLock, removeUnits } from "./units";

export const uninstallLauncher: Handler<"uninstall-launcher"> = {
  async run(context, { owner, declared }) {
    await stopOwn(context, owner, declared);
    dropManifests(context, owner, declared);
    const others = [...new Set([...readServices(context).keys(), ...jobNames(context)])].sort();
    if (others.length === 0) return remove(context);
    context.log(`${context.paths.root} stays for services of other stacks: ${others.join(", ")}`);
  },
};

/** Also those that are half removed. */
const jobNames = ({ files, paths }: Host): string[] => namesWith(files.list(paths.jobs), ".json");

/** @param declared the tasks in the stack's program, which it may never have deployed */
async function stopOwn(context: Context, owner: Owner, declared: readonly string[]): Promise<void> {
  await endOutgoing(context, owner);
  // Such as one that it has left to a stack that was never deployed.
  for (const name of namesOwnedBy(context, owner)) await removeOwnedTask(context, name, owner);
  await stop(
    context,
    declared.filter((name) => readClaims(context, name).length === 0),
  );
}

async function stop(context: Context, names: readonly string[]): Promise<void> {
  for (const job of jobNames(context).filter((name) => names.includes(name))) await removeJob(context, job);
  const services = [...readServices(context).values()].filter(({ name }) => names.includes(name));
  if (services.length === 0) return;
  for (const service of services) {
    const tasks = service.installed.map(({ id }) => id);
    await stopTasks(context, service, tasks);
    logStopped(context, tasks);
  }
  // That ends them only on the host that leads, which may be a new one without these definitions.
  const left = await awaitAllGone(
    context,
    services.map(({ name }) => name),
  );
  if (left === undefined) context.log("no leading master answers, so tasks may still run");
  for (const { service, framework } of left ?? []) context.log(stillRuns(service, [framework]));
}

async function remove(context: Context): Promise<void> {
  const { files, paths } = context;
  // First, or the process would publish routes again.
  await removeUnits(context);
  uninstallRoutes(context);
  await removeImageStore(context);
  await unlinkAssets(context);
  for (const path of [installLock(context), paths.run, paths.root]) files.remove(path);
  // On a machine that we have set up, other programs need Node too.
  if (files.exists(NODE_JS_CHECKSUM) && !files.exists(NODE_ENV_PATH)) files.remove(NODE_JS_FOLDER);
  const parent = paths.root.slice(0, paths.root.lastIndexOf("/"));
  await context.processes.run("rmdir", ["--ignore-fail-on-non-empty", parent]);
  context.log(`removed ${paths.root}`, "routine");
}
