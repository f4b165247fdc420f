import type { Amendment } from "../../../../lib/contracts/amendment-format";
import { statesOf } from "../../../../lib/contracts/claims";
import { parseJson } from "../../../runtime/model/definition";
import { ADDRESSES_ASSET, assignmentsFile, servedFile } from "../../addresses/address-book";
import type { Handler } from "../../api/handler";
import { COMPLETIONS_ASSET, otherLaunchers, sharedFile } from "../../completions/shared-file";
import { amendedNames, amendmentFile, readAmendment } from "../../model/amendment";
import { REPAIR } from "../../model/damage";
import { readService } from "../../model/declared";
import { retainFormerSharers } from "../../model/sharers";
import { formerLinksFolder, retainFormerLinks } from "../../protection/policies";
import { ALL_POLICIES } from "../../protection/publisher";
import { linkAsset } from "../assets";
import { ownsAs } from "../change-of-kind";
import { withTaskLock, type Command, type Context, Failure, requireName } from "../command";
import {
  allClaims,
  type Claim,
  isOwn,
  type Owner,
  parseOwner,
  readClaims,
  withClaim,
  writeClaims,
} from "../owners";
import { endOutgoing } from "./outgoing";
import { kindOf } from "./remove-services";

/**
 * Installs uploaded amendments. Tasks that run continue.
 *
 * The upload has a line for each service and job: its name and its amendment. The arguments say which of them are jobs.
 */
export const amendServices: Command = {
  usage: "FILE [--owner=OWNER [--project=ID|--importer=ID] [JOB]...]",
  accepts: (args) => args.length >= 1,
  async run(context, args) {
    const [file = "", option = "", ...jobs] = args;
    const given = parseOwner(option.slice("--owner=".length));
    const [, kind, project] = /^--(project|importer)=(.+)/.exec(jobs[0] ?? "") ?? [];
    const owner = given && { ...given, project, isImporter: kind === "importer" || undefined };
    const upload = context.files.read(file);
    if (upload === undefined) throw new Failure(`${file} is gone; deploy again`);
    const lines = upload.split("\n").filter((one) => one !== "");
    const stack = lines.map((line) => requireName(line.split(" ", 1)[0]));
    if (owner?.id) await inherit(context, owner, stack);
    for (const [index, name] of stack.entries()) {
      const text = lines[index]?.slice(name.length).trim() ?? "";
      if (owner !== undefined)
        await addClaim(context, name, { ...owner, kind: jobs.includes(name) ? "job" : "service" });
      if (text !== (context.files.read(amendmentFile(context, name))?.trim() ?? "{}"))
        await withTaskLock(context, name, () => amendService(context, name, text, stack));
    }
    await context.launcher.reload(ALL_POLICIES);
    await serveAddresses(context);
    await serveCompletions(context, stack);
    // Such a program has no last provisioner, which would end the services that a failed deploy has left.
    const hasLastProvisioner = stack.some((name) => readAmendment(context, name)?.policy?.keepsFormer);
    if (owner !== undefined && !hasLastProvisioner) await endOutgoing(context, owner);
  },
};

/** Takes over the tasks of the stack's lost states that it does not declare. Its own claims are about to replace their last trace. */
async function inherit(context: Context, owner: Owner, declared: readonly string[]): Promise<void> {
  const claims = allClaims(context);
  const states = statesOf(owner, claims, declared);
  for (const [name, claim] of claims) {
    if (claim.id === owner.id || !states.has(claim.id) || declared.includes(name)) continue;
    await withTaskLock(context, name, async () =>
      writeClaims(context, name, withClaim(readClaims(context, name), { ...claim, ...owner })),
    );
  }
}

/** Keeps the stack that had a task before from removing it with its new amendment, even if this deploy ends before it installs the task. */
async function addClaim(context: Context, name: string, claim: Claim): Promise<void> {
  if (readClaims(context, name).some((one) => JSON.stringify(one) === JSON.stringify(claim))) return;
  // If a job becomes a service, or the reverse, the installation must see whose the old one is.
  const kind = kindOf(context, name);
  if (kind !== claim.kind && ownsAs(context, name, kind, claim)) return;
  await withTaskLock(context, name, async () =>
    writeClaims(context, name, withClaim(readClaims(context, name), claim)),
  );
}

/** Publishes the list of fixed addresses to the other masters through Mesos. */
async function serveAddresses(context: Context): Promise<void> {
  const { files, paths } = context;
  const isUsed = amendedNames(context).some((name) => readAmendment(context, name)?.address !== undefined);
  if (!isUsed && !files.exists(assignmentsFile(paths))) return;
  if (context.mesos.masters().length > 1 && !(await linkAsset(context, ADDRESSES_ASSET, servedFile(paths))))
    throw new Failure(
      "the Mesos master on this host cannot serve the addresses of services; deploy again when it runs",
    );
}

/** Publishes through Mesos which replicas have completed, which jobs have run, and what was removed. With one master, only monitoring reads that. */
async function serveCompletions(context: Context, names: readonly string[]): Promise<void> {
  const mayComplete = names.some((name) => readAmendment(context, name)?.mayComplete);
  if (!mayComplete && otherLaunchers(context).length === 0) return;
  if (await linkAsset(context, COMPLETIONS_ASSET, sharedFile(context.paths))) return;
  const problem = `the Mesos master on this host cannot serve which services ${mayComplete ? "have completed" : "were removed"}`;
  if (mayComplete && context.mesos.masters().length > 1)
    throw new Failure(`${problem}; deploy again when it runs`);
  context.log(problem);
}

async function amendService(context: Context, name: string, text: string, stack: string[]): Promise<void> {
  const amendment = parseJson<Amendment>(text);
  if (amendment === undefined) throw new Failure(`${name}: its amendment is damaged; ${REPAIR}`);
  retainFormerLinks(context, name, amendment.policy);
  retainFormerSharers(context, name, amendment.sharers ?? {}, stack);
  // Written last, so that a retry repeats what this try has missed.
  context.files.write(amendmentFile(context, name), `${text}\n`);
  if (readService(context, name).installed.length > 0) await context.launcher.reload(name);
}

/** Those of other stacks stay: their deploys may be unfinished. */
export const dropFormerLinks: Handler<"drop-former-links"> = {
  isHosted: () => true,
  async run(context, { owner }) {
    const folder = formerLinksFolder(context);
    const names = context.files.list(folder).filter((name) => {
      const claims = readClaims(context, name);
      return owner === undefined || claims.length === 0 || claims.some((claim) => isOwn(owner, claim));
    });
    for (const name of names) context.files.remove(`${folder}/${name}`);
    if (names.length > 0) await context.launcher.reload(ALL_POLICIES);
  },
};
