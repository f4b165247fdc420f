import { parseJson } from "../model/definition";
import { applicationsFolder } from "../names/name-files";
import { type Command, Failure, holding, requireName } from "./command";
import { claimUpload } from "./upload";

/** Keeps the aliases of applications, from a JSON object with a list for each. Other applications stay, as other stacks may have them. */
export const declareAliases: Command = {
  usage: "FILE",
  accepts: (args) => args.length === 1,
  async run(context, [file = ""]) {
    const { files, paths } = context;
    const declared = parseJson<Record<string, string[]>>(claimUpload(context, "aliases", file).definition);
    if (declared === undefined) throw new Failure("the uploaded aliases are damaged; deploy again");
    await holding(context, "aliases", async () => {
      files.makeFolder(applicationsFolder(paths), 0o755);
      for (const [application, aliases] of Object.entries(declared))
        files.write(`${applicationsFolder(paths)}/${requireName(application)}`, `${aliases.join(" ")}\n`);
      await context.launcher.reload();
    });
  },
};
