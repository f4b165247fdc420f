import { serviceLock } from "../../runtime/model/paths";
import type { Launcher } from "../daemon/controller";
import { completionFile } from "../model/completion";
import { readService, type Service } from "../model/declared";
import type { Plan } from "./restart-and-update-rules";

/** Removes the definitions and the previous version that a plan no longer needs. While a deploy changes the service, it does nothing. */
export async function retire(launcher: Launcher, service: Service, plan: Plan): Promise<void> {
  const { host } = launcher;
  const { files, paths } = host;
  const { name } = service;
  using lock = await files.lock(serviceLock(paths, name), 0);
  if (lock === undefined) return;
  try {
    // A deploy may have begun another update since.
    if (JSON.stringify(readService(host, name).wanted) !== JSON.stringify(service.wanted)) return;
    const wanted = new Set(service.wanted.map(({ id }) => id));
    for (const { id, replica } of plan.retired) {
      if (wanted.has(id)) files.remove(`${paths.tasks}/${replica}.wanted`);
      files.remove(`${paths.tasks}/${id}.json`);
      files.remove(completionFile(host, id));
      host.log(`${id}: retired, as another definition replaces it`);
    }
    if (plan.isUpdated) files.remove(`${paths.tasks}/${name}.previous`);
  } finally {
    launcher.reload(name);
  }
}
