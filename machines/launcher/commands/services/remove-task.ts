import type { ParamsOf } from "../../../protocol/requests";
import type { RemovalResult } from "../../../protocol/requests/deploys";
import type { Handler } from "../../api/handler";
import { REPAIR } from "../../model/damage";
import { recordRemoval } from "../../releases/record";
import { takeRoutes } from "../../routes/versions";
import { withTaskLock, type Context, Failure, requireName } from "../command";
import { removeLockedJob } from "../jobs/remove-job";
import { hasDamagedClaims, isOwn, otherOwner, type Owner, readClaims, writeClaims } from "../owners";
import { dropStagedSecrets } from "../upload";
import { heirsOf, markOutgoing, mayLinger } from "./outgoing";
import { outgoingFile } from "./service-files";
import { kindOf, removeServices } from "./remove-services";

export const removeTask: Handler<"remove-task"> = {
  // The last job takes a link in Mesos' own folder with it.
  isHosted: (host, { name }) => kindOf(host, name) === "service",
  async run(context, { name, owner, by, ...plans }) {
    const heirs = heirsOf(context, [requireName(name)]);
    const fate = await removeOwnedTask(context, name, owner, plans);
    if (fate.keptFor === undefined) await recordRemoval(context, name, by);
    if (fate.keptFor === undefined && !fate.isOutgoing)
      for (const heir of heirs) await withTaskLock(context, heir, () => takeRoutes(context, heir));
    return fate;
  },
};

export function removeOwnedTask(
  context: Context,
  name: string,
  owner: Owner,
  { successor, declared = [] }: Pick<ParamsOf<"remove-task">, "successor" | "declared"> = {},
): Promise<RemovalResult> {
  dropStagedSecrets(context, { name, owner });
  return withTaskLock(context, name, async () => {
    if (hasDamagedClaims(context, name))
      throw new Failure(
        `the file that names the stack of ${name} is damaged on this master. If another stack has it now, ${REPAIR} there; ` +
          `if not, run on this master: sudo ${context.paths.root}/bin/stop-service ${name}`,
      );
    const [claims, kind] = [readClaims(context, name), kindOf(context, name)];
    const others = claims.filter((claim) => !isOwn(owner, claim));
    const other = otherOwner(claims, owner, kind);
    if (other !== undefined) {
      writeClaims(context, name, others);
      return { keptFor: { stack: other.stack, isDeployed: true } };
    }
    if (successor?.kind === kind) {
      context.files.remove(outgoingFile(context, name));
      writeClaims(context, name, [...others, { ...owner, kind, hasLeft: true }]);
      return { keptFor: { stack: successor.stack, isDeployed: false } };
    }
    if (kind === "service" && (await mayLinger(context, name, declared))) {
      markOutgoing(context, name);
      writeClaims(context, name, [{ ...owner, kind, hasLeft: true }]);
      return { isOutgoing: true };
    }
    await (kind === "job" ? removeLockedJob(context, name) : removeServices(context, [name]));
    return {};
  });
}
