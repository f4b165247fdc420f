// On a Mesos that we did not set up, the migration replaces the launcher, and nothing else.
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkOutRelease } from "../../../development/package/extract-commit";
import {
  type RehearsedProject,
  startRehearsedProject,
} from "../../../simulation/rehearsal/rehearsed-project";
import { runningTasks } from "../../cycle/running-tasks";
import { describeTerraform } from "../../support/terraform";
import { linkModules } from "../../simulation/rehearsal/small-project";

const PROGRAM = join(__dirname, "../../../tools/bin/cdktf-mesos.js");

const MAIN = `
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import { MesosCluster, MesosTask } from "cdktf-mesos";

const app = new App();
// Nothing in the program shows that they share their cluster, as with several projects.
for (const name of ["first", "second", "third"]) {
  const stack = new TerraformStack(app, name);
  new NullProvider(stack, "Null");
  const cluster = MesosCluster.fromAttributes(stack, "Mesos", {
    clusterName: name,
    masters: [{ host: "10.1.0.11" }, { host: "10.1.0.12" }, { host: "10.1.0.13" }],
    masterUrl: "zk://10.1.0.11:2181,10.1.0.12:2181,10.1.0.13:2181/mesos",
    ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "admin" },
    directory: "/opt/elsewhere",
    // plainMesos
  });
  new MesosTask(stack, "Cache", { cluster, taskName: name, image: "redis:6.0.17-alpine", ports: [6379] });
}
app.synth();
`;

/** Fails after the task of the second stack has started. */
const FAILING_STEP = `
const second = app.node.findChild("second");
const task = second.node.findChild("Cache").node.findChild("Resource");
second.addOverride("resource.null_resource.Fails", {
  depends_on: ["null_resource." + task.friendlyUniqueId],
  provisioner: [{ "local-exec": { command: "false" } }],
});`;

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
      expect(
        await project.cdktf([
          "deploy",
          "first",
          "second",
          "third",
          "--auto-approve",
          "--skip-provider-lock",
          "--parallelism=1",
        ]),
      ).toMatchObject({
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

    it("lets destroy remove a stack without a migration, and the other stacks' tasks go on", async () => {
      const { code, output } = await command("destroy", "third", "--auto-approve");
      const file = join(project.project, "main.ts");
      fs.writeFileSync(file, fs.readFileSync(file, "utf8").replace(', "third"', ""));

      expect({ code, output }).toMatchObject({ code: 0 });
      expect(project.state("third").resources).toEqual([]);
      const running = await runningTasks(project.account);
      expect(Object.keys(running).sort()).toEqual(["first-1", "second-1"]);
    });

    it("has its plan shown by diff", async () => {
      expect(await command("diff", "first")).toMatchObject({
        code: 2,
        output: expect.stringContaining("start again with the new launcher") as string,
      });
    });

    it("is migrated by deploy, which names the tasks that wait for another project", async () => {
      const { code, output } = await command("deploy", "first", "--auto-approve");

      expect({ code, output }).toMatchObject({ code: 0 });
      expect(output).toMatch(/of another project, .*: second$[^]*^The migration is done/m);
      expect((await command("status", "--stack", "first")).output).toMatch(/^1 of 1 /m);
    });

    it("gets those tasks back with the deploy of that project, which stops nothing", async () => {
      const file = join(project.project, "main.ts");
      const program = fs.readFileSync(file, "utf8");
      fs.writeFileSync(file, program.replace("app.synth()", `${FAILING_STEP}\n$&`));
      const { output } = await command("deploy", "second", "--auto-approve");
      fs.writeFileSync(file, program);

      expect(output).toContain("The migration has not finished");
      expect(output).not.toContain("stopping the masters");
      expect((await command("status", "--stack", "first")).output).toMatch(/^2 of 2 /m);
    });

    it("checks the services of an earlier run when the migration continues", async () => {
      expect(await command("stop", "second", "--stack", "second")).toMatchObject({ code: 0 });
      const { code, output } = await command("deploy", "second", "--auto-approve");

      expect({ code, output }).toMatchObject({ code: 0 });
      expect(output).toMatch(/^second is stopped; [^]*^The migration is done/m);
      expect(await command("diff")).toMatchObject({ code: 0 });
    });
  });
