/** A preview whose deploy has not uploaded its state, as after a cancelled job in CI. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { KeptProject, ONE_SERVER, writeHostsProject } from "../simulation/kept-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { describeTerraform } from "../support/terraform";

const PROGRAM = `
import { App, TerraformStack } from "cdktf";
import { Environment, HostCluster, MesosTask, Volume } from "cdktf-mesos";

${ONE_SERVER}
const environment = new Environment(stack, "Environment", { names: ["pr-*"] });
const [scope, used] = [environment.stack, environment.use(cluster)];
for (const name of (process.env.TASKS ?? "web").split(" ")) {
  const volume = new Volume(scope, name + "-data", { cluster: used, volumeName: name + "-data" });
  new MesosTask(scope, name, {
    cluster: used, taskName: name, image: "nginx:1.27", memoryMiB: 64, cpus: 0.1, volumes: [{ volume, path: "/data" }],
  });
}
app.synth();
`;

const STATE = "/var/lib/cdktf-mesos/states/default@pr-5";
const RECORDS =
  "/var/lib/cdktf-mesos/states /var/lib/cdktf-mesos-volumes/my-app /etc/cdktf-mesos/volume-claims /opt/cdktf-mesos/launcher/owners /opt/cdktf-mesos/launcher/tasks";

describeTerraform("a preview whose state is lost", () => {
  const { directory, remove } = temporaryDirectory();
  let kept: KeptProject;
  beforeAll(async () => {
    writeHostsProject(directory);
    writeFileSync(join(directory, "main.ts"), PROGRAM);
    kept = await KeptProject.start("rehearse", directory);
  });
  afterAll(async () => {
    await kept.end();
    remove();
  });

  async function run(commands: string): Promise<string> {
    const { code, output } = await kept.shell(commands);
    if (process.env.VERBOSE) process.stderr.write(`$ ${commands}\n${output}\n\n`);
    if (code !== 0) throw new Error(`${commands} must succeed, got:\n${output.slice(-6000)}`);
    return output;
  }

  const onMaster = (line: string) => run(`npx cdktf-mesos ssh master-1 -- "sudo sh -c '${line}'"`);
  const inFreshClone = (line: string) =>
    run(`rm -rf .runner; mkdir .runner; cp -P main.ts *.json node_modules .runner; cd .runner; ${line}`);
  const loseState = () => onMaster(`rm ${STATE}.*; echo lost - 0 runner >${STATE}.outdated`);

  it("is taken over by a complete deploy, which removes the services that it lacks", async () => {
    await inFreshClone("TASKS='web worker mail' npx cdktf-mesos deploy --auto-approve pr-5");
    await loseState();

    const output = await inFreshClone(
      "TASKS='web worker' npx cdktf-mesos deploy --auto-approve --force-state pr-5",
    );

    expect(output).toMatch(/remove +service pr-5-mail/);
    expect(await onMaster("ls /opt/cdktf-mesos/launcher/owners")).toBe("pr-5-web\npr-5-worker\nweb");
  });

  it("is removed with its data by a clone that lacks some of its services", async () => {
    await loseState();

    const output = await inFreshClone("npx cdktf-mesos destroy --auto-approve pr-5");

    expect(output).toMatch(/remove +service pr-5-worker[^]*DELETE +volume pr-5-mail-data/);
    const records = await onMaster(`ls ${RECORDS}`);
    expect(records).not.toContain("pr-5");
    expect(records).toContain("web-data");
    expect(await run("npx cdktf-mesos status")).toContain("1 of 1");
  });

  it("is named by production's recovery, with a command that works, and no deploy comes between", async () => {
    await run("npx cdktf-mesos deploy --auto-approve pr-6");
    await onMaster(
      "/opt/cdktf-mesos/launcher/bin/stop-service pr-6-web; rm -r /var/lib/cdktf-mesos-volumes/my-app/pr-6-*; touch /var/lib/cdktf-mesos/recovering",
    );

    expect(await run("! npx cdktf-mesos deploy --auto-approve")).toMatch(
      /^synthesizing.*\n.*recovery of my-app is unfinished.*$/,
    );
    const output = await run("npx cdktf-mesos recover --auto-approve");

    expect(output).toContain("has lost the data of pr-6-web-data");
    const [command] = /npx .* --start-empty .*/.exec(output) ?? [];
    expect(await run(`${command} --auto-approve`)).toContain("pr-6 is recovered");
    expect(await run("npx cdktf-mesos status --stack pr-6")).toContain("1 of 1 replica is healthy");
    expect(await run("npx cdktf-mesos diff pr-6")).toContain("no changes");
  });
});
