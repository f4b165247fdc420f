// On a Mesos that we did not set up, the migration replaces the launcher, and nothing else.
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkOutRelease } from "../../../development/package/extract-commit";
import {
  type RehearsedProject,
  startRehearsedProject,
} from "../../../tools/simulation/rehearsal/rehearsed-project";
import { describeTerraform } from "../../support/terraform";
import { linkModules } from "../simulation/rehearsal/small-project";

const PROGRAM = join(__dirname, "../../../tools/bin/cdktf-mesos.js");

const MAIN = `
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import { MesosCluster, MesosTask } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "existing");
new NullProvider(stack, "Null");
const cluster = MesosCluster.fromAttributes(stack, "Mesos", {
  clusterName: "metal",
  masters: [{ host: "10.1.0.11" }, { host: "10.1.0.12" }, { host: "10.1.0.13" }],
  masterUrl: "zk://10.1.0.11:2181,10.1.0.12:2181,10.1.0.13:2181/mesos",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "admin" },
  directory: "/opt/elsewhere",
  // plainMesos
});
new MesosTask(stack, "Cache", { cluster, taskName: "cache", image: "redis:6.0.17-alpine", ports: [6379] });
app.synth();
`;

// The first has a unit for each task, and the second one process, whose frameworks outlive it.
for (const release of ["c8bdaba4", "62b1d828"])
  describeTerraform(`a plain Mesos with the launcher of ${release}`, () => {
    const directory = fs.mkdtempSync(join(tmpdir(), "plain-mesos-"));
    const [old, source] = [join(directory, "release"), join(directory, "source")];
    let project: RehearsedProject;
    const command = (...args: string[]) => project.run(process.execPath, [PROGRAM, ...args], project.project);

    beforeAll(async () => {
      fs.mkdirSync(old);
      checkOutRelease(old, release, []);
      linkModules(join(source, "node_modules"), join(old, "lib"));
      fs.writeFileSync(join(source, "main.ts"), MAIN);
      const settings = {
        language: "typescript",
        app: "node --require tsx/cjs main.ts",
        sendCrashReports: "false",
      };
      fs.writeFileSync(join(source, "cdktf.json"), JSON.stringify(settings));
      project = await startRehearsedProject({ directory, source });
      expect(await project.cdktf(["deploy", "--auto-approve", "--skip-provider-lock"])).toMatchObject({
        code: 0,
      });
      fs.rmSync(join(source, "node_modules"), { recursive: true });
      linkModules(join(source, "node_modules"));
      fs.writeFileSync(join(project.project, "main.ts"), MAIN.replace("// plainMesos", "plainMesos: true,"));
    });
    afterAll(async () => {
      await project.close();
      fs.rmSync(directory, { recursive: true, force: true });
    });

    it("has its plan shown by diff", async () => {
      expect(await command("diff")).toMatchObject({
        code: 2,
        output: expect.stringContaining("start again with the new launcher") as string,
      });
    });

    it("is migrated by deploy, after which only the new task runs", async () => {
      expect(await command("deploy", "--auto-approve")).toMatchObject({
        code: 0,
        output: expect.stringContaining("The migration is done.") as string,
      });
      expect(await command("status")).toMatchObject({
        code: 0,
        output: expect.stringMatching(/^1 of 1 /m) as string,
      });
      expect(await command("diff")).toMatchObject({ code: 0 });
    });
  });
