/** The commands with which a deploy updates an application as a whole. `applications.sh` calls each on all masters. */
import { type Command, type Commands, requireName } from "../commands/command";
import { pausedFile } from "../commands/services/service-files";
import { beginDeploy, deferWait, endDeploy, requireNotUndone, undoDeploy } from "./application";
import { readApplication, readUpdate } from "./records";

/**
 * Runs before each service and job, and with `.` at the end. Prints `repeated NAME TIMEOUT_SEC` for each update that the masters have
 * repeated, and the same with `deferred` for each service after `defer-wait`.
 */
const beginUpdate: Command = {
  usage: "SERVICE|JOB|. APPLICATION DEPLOY [SERVICE=VERSION]...",
  accepts: (args) => args.length >= 3,
  isHosted: () => true,
  async run(context, [next = "", application, deploy = "", ...words]) {
    const pairs = words.map((word) => word.split("="));
    const versions = Object.fromEntries(pairs.map(([name, version = ""]) => [requireName(name), version]));
    await beginDeploy(context, requireName(application), { deploy, versions }, next);
    const { deferred = {} } = readApplication(context, requireName(application)) ?? {};
    for (const [name, version] of Object.entries(versions)) {
      if (context.files.exists(pausedFile(context, name))) continue;
      const update = readUpdate(context, name);
      if (deferred[name] !== undefined) context.print(`deferred ${name} ${deferred[name]}\n`);
      else if (update?.isRepeated && update.version === version && update.cause === undefined)
        context.print(`repeated ${name} ${update.limitSec}\n`);
    }
  },
};

/** Prints `returns NAME TIMEOUT_SEC` or `stays NAME REASON` for each service that this deploy has updated. */
const failUpdate: Command = {
  usage: "SERVICE|JOB APPLICATION DEPLOY",
  accepts: (args) => args.length === 3,
  async run(context, [failed, application, deploy]) {
    const outcomes = await undoDeploy(context, requireName(application), requireName(failed), deploy);
    for (const { name, limitSec, obstacle } of outcomes)
      context.print(obstacle === undefined ? `returns ${name} ${limitSec}\n` : `stays ${name} ${obstacle}\n`);
  },
};

const defer: Command = {
  usage: "SERVICE APPLICATION TIMEOUT_SEC",
  accepts: (args) => args.length === 3 && /^\d+$/.test(args[2] ?? ""),
  isHosted: () => true,
  run: (context, [name, application, limit]) =>
    deferWait(context, requireName(application), requireName(name), Number(limit)),
};

/** With services, it only checks those, and the update goes on. */
const endUpdate: Command = {
  usage: "APPLICATION [SERVICE]...",
  accepts: (args) => args.length >= 1,
  isHosted: () => true,
  async run(context, [application, ...only]) {
    if (only.length === 0) await endDeploy(context, requireName(application));
    for (const name of only) requireNotUndone(context, requireName(name));
  },
};

export const UPDATE_COMMANDS: Commands = {
  "begin-update": beginUpdate,
  "defer-wait": defer,
  "end-update": endUpdate,
  "fail-update": failUpdate,
};
