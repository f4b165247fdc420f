import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { withUserSettings } from "../../../simulation/terraform/user-settings";
import { temporaryDirectory } from "../rehearsal/support";

describe("the settings with which a rehearsal downloads providers", () => {
  const { directory: home, remove } = temporaryDirectory();
  afterAll(remove);

  const cache = join(home, "cache");
  const always = [`HOME=${home}`, "TF_PLUGIN_CACHE_MAY_BREAK_DEPENDENCY_LOCK_FILE=true"];

  it("are the user's own", () => {
    const file = join(home, "my.tfrc");
    writeFileSync(file, "");
    const chosen = { TF_CLI_CONFIG_FILE: file, TF_PLUGIN_CACHE_DIR: "/var/plugins" };

    expect(withUserSettings(undefined, chosen, home)).toEqual(
      expect.arrayContaining([...always, `TF_CLI_CONFIG_FILE=${file}`, "TF_PLUGIN_CACHE_DIR=/var/plugins"]),
    );
  });

  it("keep large providers in a folder of ours, unless the user has chosen another", () => {
    expect(withUserSettings(cache, {}, home)).toEqual(
      expect.arrayContaining([...always, "TF_CLI_CONFIG_FILE=/dev/null", `TF_PLUGIN_CACHE_DIR=${cache}`]),
    );
    expect(existsSync(cache)).toBe(true);

    writeFileSync(join(home, ".terraformrc"), '# mine\nplugin_cache_dir = "$HOME/plugins"\n');

    expect(withUserSettings(cache, {}, home)).toContain("TF_PLUGIN_CACHE_DIR=");
  });
});
