import { repositoryFolder } from "../../../../lib/contracts/backup-job";
import type { VolumeUse } from "../../../protocol/requests/reports";
import type { TaskInfo } from "../../../runtime/model/definition";
import type { Handler } from "../../api/handler";
import { jobNames, readJobDefinition } from "../../jobs/job-files";
import { isDamaged } from "../../model/damage";
import { readDefinition, readServices } from "../../model/declared";
import { retainedDefinitions } from "../../updates/records";
import { readPrevious } from "../services/previous";
import { previousFile } from "../services/service-files";

export const volumeUses: Handler<"volume-uses"> = {
  async run(context) {
    const services = [...readServices(context).values()].map(({ name, installed, damaged }) => ({
      name,
      current: installed.map(({ id }) => readDefinition(context, id)),
      held: [...readPrevious(context, name), ...retainedDefinitions(context, name)],
      isDamaged: damaged.length > 0 || isDamaged(context, previousFile(context, name)),
    }));
    const jobs = jobNames(context).map((name) => ({
      name,
      current: [readJobDefinition(context, name)],
      held: [],
      isDamaged: false,
    }));
    const all = [...services, ...jobs];
    const uses = all.flatMap(({ name, current, held }) => [
      ...current.flatMap((one) => usesOf(name, one, "mount")),
      ...held.flatMap((one) => usesOf(name, one, "rollback")),
    ]);
    return {
      uses: [...new Map(uses.map((use) => [JSON.stringify(use), use])).values()],
      damaged: all.filter((one) => one.isDamaged || one.current.includes(undefined)).map(({ name }) => name),
    };
  },
};

function usesOf(name: string, definition: TaskInfo | undefined, purpose: VolumeUse["purpose"]): VolumeUse[] {
  const mounts = (definition?.container?.volumes ?? []).flatMap(({ host_path: data, sub_path: folder }) =>
    data === undefined ? [] : { name, purpose, path: folder ? `${data}/${folder}` : data },
  );
  const variable = definition?.command?.environment?.variables.find(
    (one) => one.name === "RESTIC_REPOSITORY",
  );
  const { value = "", secret } = variable ?? {};
  const address = secret?.type === "VALUE" ? Buffer.from(secret.value.data, "base64").toString() : value;
  const path = definition?.spec?.agentResource && repositoryFolder(address);
  return path ? [...mounts, { name, purpose: "repository", path }] : mounts;
}
