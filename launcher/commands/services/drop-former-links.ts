import { formerLinksFolder } from "../../protection/policies";
import { ALL_POLICIES } from "../../protection/publisher";
import type { Command } from "../command";
import { deployOptions, withoutOptions } from "../deploy-options";
import { isOwn, readClaims } from "../owners";

/** Closes the links that a deploy has removed. It runs this last, when no replica of an earlier version needs them. Those of other stacks stay: their deploys may be unfinished. */
export const dropFormerLinks: Command = {
  usage: "[--owner=OWNER]",
  accepts: (args) => withoutOptions(args).length === 0,
  isHosted: () => true,
  async run(context, args) {
    const [{ owner }, folder] = [deployOptions(args), formerLinksFolder(context)];
    const names = context.files.list(folder).filter((name) => {
      const claims = readClaims(context, name);
      return owner === undefined || claims.length === 0 || claims.some((claim) => isOwn(owner, claim));
    });
    for (const name of names) context.files.remove(`${folder}/${name}`);
    if (names.length > 0) await context.launcher.reload(ALL_POLICIES);
  },
};
