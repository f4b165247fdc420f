import { REPAIR } from "../../model/damage";
import { changing, type Command, type Context, Failure, requireName } from "../command";
import { removeLockedJob } from "../jobs/remove-job";
import {
  hasDamagedClaims,
  isOwn,
  otherOwner,
  type Owner,
  parseOwner,
  readClaims,
  writeClaims,
} from "../owners";
import { kindOf, stopServices } from "./stop-service";

/**
 * Stops and removes a service or job for a stack that no longer has it, unless another stack has taken it over.
 *
 * The last argument names a stack of the same program that declares it now, and may not be deployed yet.
 */
export const releaseService: Command = {
  usage: "NAME OWNER [service|job:STACK]",
  accepts: (args) => args.length <= 3 && parseOwner(args[1]) !== undefined,
  // The last job takes a link in Mesos' own folder with it.
  isHosted: (host, [name = ""]) => kindOf(host, name) === "service",
  run: (context, [name, owner, successor]) =>
    release(context, requireName(name), parseOwner(owner) as Owner, successor),
};

export function release(context: Context, name: string, owner: Owner, successor = ""): Promise<void> {
  return changing(context, name, async () => {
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
      context.log(`${name} keeps running; it now belongs to the stack ${other.stack}`);
    } else if (successor.startsWith(`${kind}:`)) {
      writeClaims(context, name, [...others, { ...owner, kind, hasLeft: true }]);
      context.log(
        `${name} keeps running; it will belong to the stack ${successor.slice(kind.length + 1)} once that is deployed`,
      );
    } else await (kind === "job" ? removeLockedJob(context, name) : stopServices(context, [name]));
  });
}
