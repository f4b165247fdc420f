import { cpSync } from "node:fs";
import { join } from "node:path";
import { describeTerraform } from "../support/terraform";
import { KeptProject } from "../simulation/kept-project";
import { linkModules } from "../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";

describeTerraform("a rehearsal of the example whose server Hetzner's provider creates", () => {
  const { directory, remove } = temporaryDirectory();
  let kept: KeptProject;
  beforeAll(async () => {
    cpSync(join(__dirname, "../../examples/hetzner"), directory, { recursive: true });
    linkModules(join(directory, "node_modules"));
    kept = await KeptProject.start("rehearse", directory);
  });
  afterAll(async () => {
    await kept.end();
    remove();
  });

  async function expectDeployed(): Promise<void> {
    const { code, output } = await kept.shell("npx cdktf-mesos diff --skip-synth\nnpx cdktf-mesos status");

    expect([code, output]).toEqual([0, expect.stringMatching(/no changes[^]*1 of 1 replica is healthy/)]);
  }

  it("creates the server and its service in one deploy", async () => {
    expect(await (await fetch(kept.url)).text()).toContain("This is the task web-");
    await expectDeployed();
  });

  it("does the same with cdktf deploy, after a destroy", async () => {
    const { code, output } = await kept.shell(
      "npx cdktf-mesos destroy --auto-approve --skip-synth\nnpx cdktf deploy --auto-approve",
    );

    expect([code, output]).toEqual([0, expect.stringMatching(/no longer a node[^]*address = 198\.18\.0\.1/)]);
    expect(output).not.toContain("the output may be incorrect");
    await expectDeployed();
  });

  it("leaves nothing behind", async () => {
    expect(await kept.end()).toEqual({ code: 0, output: expect.stringContaining("nothing is left") });
  });
});
