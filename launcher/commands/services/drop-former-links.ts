import { formerLinksFolder } from "../../protection/policies";
import { ALL_POLICIES } from "../../protection/publisher";
import type { Command } from "../command";

/** Closes the links that a deploy has removed. It runs this last, when no replica of an earlier version needs them. */
export const dropFormerLinks: Command = {
  usage: "",
  accepts: (args) => args.length === 0,
  isHosted: () => true,
  async run(context) {
    if (!context.files.exists(formerLinksFolder(context))) return;
    context.files.remove(formerLinksFolder(context));
    await context.launcher.reload(ALL_POLICIES);
  },
};
