/** Lets Node load the TypeScript of the commands. Their compiled code is cached by a hash of each source, so it is never stale. */
"use strict";
const { join } = require("node:path");

const ROOT = join(__dirname, "../../");
const FOLDERS = ["cli/", "client/", "simulation/", "lib/contracts/"].map((folder) => join(ROOT, folder));
const PACKAGES = join(require.resolve("tsx/package.json"), "../..");

require("tsx/cjs");
try {
  // Without a place for that cache, tsx is faster, because it has one in the temporary folder.
  if (require("./code-cache.ts").canCacheIn(PACKAGES))
    require("./cached-modules.ts").cacheModules(PACKAGES, "cdktf-mesos-commands", (file) =>
      file.endsWith(".ts") && FOLDERS.some((folder) => file.startsWith(folder))
        ? file.slice(ROOT.length)
        : undefined,
    );
} catch {
  // Those two files are links, which a clone from Windows lacks. The program must still start, to report such a clone.
}
