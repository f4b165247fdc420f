import type { Handler } from "../../api/handler";
import { formerLinksFolder } from "../../protection/policies";
import { ALL_POLICIES } from "../../protection/publisher";
import { isOwn, readClaims } from "../owners";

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
