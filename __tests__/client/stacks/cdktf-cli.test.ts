import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cdktfCli } from "../../../client/stacks/cdktf-cli";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

describe("the CLI of a project", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  it.each([
    ["cdktf-cli", "cdktf", "bundle/bin/cdktf"],
    // the name stays when package.json has the alias npm:cdktn-cli
    ["cdktf-cli", "cdktn", "bin/cdktn"],
    ["cdktn-cli", "cdktn", "bin/cdktn"],
  ])("is found in %s: %s", (name, command, file) => {
    const project = join(directory, `${name}-${command}`);
    const folder = join(project, "node_modules", name);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "package.json"), JSON.stringify({ name, bin: { [command]: file } }));

    expect(cdktfCli(project)).toEqual({ folder, program: join(folder, file) });
  });
});
