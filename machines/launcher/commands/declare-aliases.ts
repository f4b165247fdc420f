import type { Handler } from "../api/handler";
import { applicationsFolder } from "../names/name-files";
import { holding, requireName } from "./command";

export const declareAliases: Handler<"declare-aliases"> = {
  isHosted: () => true,
  run: (context, { aliases }) =>
    holding(context, "aliases", async () => {
      const { files, paths } = context;
      files.makeFolder(applicationsFolder(paths), 0o755);
      for (const [application, names] of Object.entries(aliases))
        files.write(`${applicationsFolder(paths)}/${requireName(application)}`, `${names.join(" ")}\n`);
      await context.launcher.reload();
    }),
};
