import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { sha256 } from "../../lib/contracts/hash";
import { describeTerraform } from "../support/terraform";
import { KeptProject } from "../simulation/kept-project";
import { linkModules } from "../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const PROGRAM = `
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformOutput, TerraformStack } from "cdktf";
import { MesosCluster, MesosJob, MesosTask, Network, TaskImage } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "one");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
new NullProvider(stack, "Null");
const cluster = new MesosCluster(stack, "Mesos", {
  keyName: "my-key-pair", ssh: { privateKeyFile: "~/.ssh/id_ed25519" }, adminCidrs: ["0.0.0.0/0"],
  clusterName: "one", router: { cidrs: ["0.0.0.0/0"] },
  network: new Network(stack, "Network", { networkName: "one" }),
  mastersRunTasks: true, agentCount: 0, masterType: "t3.small",
});
const small = { cluster, image: TaskImage.fromFolder("./web"), cpus: 0.1, memoryMiB: 64, startTimeoutSec: 180 };
const mount = (name: string, props: object) => [{ volume: cluster.addVolume(name, props), path: "/data" }];
new MesosTask(stack, "Web", { ...small, taskName: "web", routes: [{ port: 3000 }], volumes: mount("disk", { sizeGiB: 1 }) });
new MesosJob(stack, "Nightly", { cluster, image: small.image, jobName: "nightly", memoryMiB: 64, schedule: "03:00", timeZone: "UTC" });
new TerraformOutput(stack, "machine", { value: cluster.masters[0] });
app.synth();
`;

const DEPLOY = "npx cdktf-mesos deploy --auto-approve";
const TERRAFORM = "terraform -chdir=cdktf.out/stacks/one";

describeTerraform("one machine on AWS that is master and agent", () => {
  const { directory, remove } = temporaryDirectory();
  let kept: KeptProject;
  beforeAll(async () => {
    for (const part of ["common", "example"])
      cpSync(join(__dirname, "../../cli/new-project/template", part), directory, { recursive: true });
    writeFileSync(join(directory, "main.ts"), PROGRAM);
    linkModules(join(directory, "node_modules"));
    kept = await KeptProject.start("rehearse", directory);
  });
  afterAll(async () => {
    await kept.end();
    remove();
  });

  /** The output of commands that must succeed. */
  async function run(commands: string): Promise<string> {
    const { code, output } = await kept.shell(commands);
    if (code !== 0) throw new Error(`${commands} must succeed, got:\n${output.slice(-6000)}`);
    return output;
  }

  async function edit(text: string, replacement: string): Promise<void> {
    const file = join(await run("pwd"), "main.ts");
    expect(readFileSync(file, "utf8")).toContain(text);
    writeFileSync(file, readFileSync(file, "utf8").replace(text, replacement));
  }

  const note = (volume: string) => `/var/lib/cdktf-mesos-volumes/one/${volume}/data/note`;
  const write = (volume: string) =>
    run(`npx cdktf-mesos ssh master-1 -- 'echo on ${volume} | sudo tee ${note(volume)}'`);
  const machine = async () =>
    JSON.parse(await run(`${TERRAFORM} output -json machine`)) as Record<string, string>;
  const tasks = async () =>
    (await run("npx cdktf-mesos status --json")).match(/"task":"web-[^"]+","framework":"[^"]+"/g);

  /** Runs commands that must replace the machine and keep the rest, and returns their output. */
  async function replaceBy(commands: string, ...volumes: string[]): Promise<string> {
    const { host, instanceId } = await machine();
    const output = await run(commands);

    expect(await machine()).toMatchObject({
      host,
      instanceId: expect.not.stringMatching(instanceId as string),
    });
    expect(await run(`npx cdktf-mesos ssh master-1 -- sudo cat ${volumes.map(note).join(" ")}`)).toContain(
      volumes.map((volume) => `on ${volume}`).join("\n"),
    );
    expect(await run("npx cdktf-mesos status")).toMatch(/^nightly /m);
    expect(await (await fetch(kept.url)).text()).toContain("This is the task web-");
    return output;
  }

  it("has saved the secret that is derived from its key, in no other file", async () => {
    const secret = await run("cat .cluster-secrets/one-*");

    expect(await run("npx cdktf-mesos ssh master-1 -- sudo cat /etc/cdktf-mesos/secrets/curl")).toContain(
      sha256(`mesos-operator:${secret}`),
    );
    expect(await run(`grep -rl ${secret} .`)).toMatch(/^\.\/\.cluster-secrets\/one-\w{8}$/);
  });

  it("keeps its disk and its address when Terraform replaces it", async () => {
    await write("disk");
    const instance = `$(${TERRAFORM} state list | grep ^aws_instance)`;

    expect(await replaceBy(`${TERRAFORM} apply -auto-approve -replace=${instance}`, "disk")).toContain(
      "Apply complete",
    );
  });

  it("keeps the records of jobs and services when it is replaced", async () => {
    const added = 'new MesosTask(stack, "Idle", { ...small, taskName: "idle" });\n';
    await edit("app.synth();", `${added}app.synth();`);
    await run(`${DEPLOY} && npx cdktf-mesos stop idle`);
    // It exits with 2, because the image is simulated.
    await kept.shell("npx cdktf-mesos run nightly");
    const cat = `sudo sh -c 'cd /opt/cdktf-mesos/launcher; cat jobs/nightly.runs tasks/idle.paused'`;
    const records = () => run(`npx cdktf-mesos ssh master-1 -- "${cat}"`);
    const before = await records();

    const output = await run("npx cdktf-mesos replace master-1 --accept");

    expect(before).toContain("TASK_FINISHED");
    expect(await records()).toBe(before);
    expect(output).not.toMatch(/(?:start|add) +(?:idle|web|nightly)|idle: running/);
    await edit(added, "");
    await run(DEPLOY);
  });

  it("gets another agent without a restart of its task", async () => {
    const before = [await machine(), await tasks()];
    await edit("agentCount: 0", "agentCount: 1");
    await run(DEPLOY);

    expect(before).not.toContain(null);
    expect([await machine(), await tasks()]).toEqual(before);
  });

  it.each([
    ["mastersRunTasks: true", "mastersRunTasks: false", "a live machine keeps its roles"],
    ["t3.small", "t3.medium", "would keep offering tasks"],
  ])("refuses a deploy that changes %s", async (live, other, refusal) => {
    await edit(live, other);
    const { code, output } = await kept.shell(DEPLOY);
    await edit(other, live);

    expect([code, output.replace(/[\s│]+/g, " ")]).toEqual([1, expect.stringContaining(refusal)]);
  });

  it("keeps a folder volume too when renew gives it another type", async () => {
    const files = '{ ...small, taskName: "files", volumes: mount("folder", { deleteOnRemoval: true }) }';
    await edit("app.synth();", `new MesosTask(stack, "Files", ${files});\napp.synth();`);
    await run(DEPLOY);
    await write("folder");
    await edit("t3.small", "t3.medium");

    const output = await replaceBy("npx cdktf-mesos synth\nnpx cdktf-mesos renew --accept", "disk", "folder");

    expect(output).toContain("all services will be down");
    expect(await run(`${TERRAFORM} plan`)).toContain("No changes");
  });

  it("is not replaced until the outage is accepted", async () => {
    const { code, output } = await kept.shell("npx cdktf-mesos replace master-1");

    expect(output).toMatch(/all services stop.*folder volumes are copied.*add --accept/);
    expect(code).not.toBe(0);
  });

  it("moves its volumes to the other agent, with the time of the last backup, and repeats no job", async () => {
    const job =
      '{ ...small, jobName: "seed", volumes: mount("seeds", { agent: undefined, deleteOnRemoval: true }) }';
    await edit("app.synth();", `new MesosJob(stack, "Seed", ${job});\napp.synth();`);
    await run(DEPLOY);
    const runs = () =>
      run("npx cdktf-mesos ssh master-1 -- sudo cat /opt/cdktf-mesos/launcher/jobs/seed.runs");
    const before = await runs();
    await edit("agent: undefined", "agent: 1");
    for (const option of ["sizeGiB: 1", "deleteOnRemoval: true"]) await edit(option, `${option}, agent: 1`);
    await run("npx cdktf-mesos ssh master-1 -- sudo /opt/cdktf-mesos/bin/volumes note-backup folder ok");

    expect(await run("npx cdktf-mesos move-volume --auto-approve")).toContain(
      "follows its volume to another agent; runs only if it has not succeeded yet",
    );
    expect([before, await runs()]).toEqual([expect.stringContaining("TASK_FINISHED"), before]);
    expect(await run(`npx cdktf-mesos ssh agent-1 -- sudo cat ${note("disk")} ${note("folder")}`)).toContain(
      "on disk\non folder",
    );
    expect(await run("npx cdktf-mesos status")).toMatch(/^folder +agent-1 .* \d+ min ago$/m);
  });

  it("gets two more masters without a restart of its task, or the start of a stopped one", async () => {
    const before = [await machine(), await tasks()];
    await edit("agentCount: 1", "agentCount: 1, masterCount: 3");
    await run("npx cdktf-mesos stop files && npx cdktf-mesos add-masters --auto-approve");

    expect((await kept.shell("npx cdktf-mesos status")).output).toMatch(/^files-1 +stopped/m);
    await run("npx cdktf-mesos start files");
    expect([await machine(), await tasks()]).toEqual(before);
    expect(await run(`${TERRAFORM} plan`)).toContain("No changes");
  });

  it("gives all its machines new passwords, and then has nothing to deploy", async () => {
    const hash = "sudo sha256sum /etc/cdktf-mesos/secrets/curl";
    const ask = `for node in master-1 master-3 agent-1; do npx cdktf-mesos ssh $node -- ${hash} </dev/null; done`;
    const passwords = async () => [...new Set((await run(ask)).match(/\w{64}/g))];
    const before = await passwords();

    await run("npx cdktf-mesos change-passwords --auto-approve");

    const after = await passwords();
    expect(after).toHaveLength(1);
    expect(after).not.toEqual(before);
    expect(await run("npx cdktf-mesos diff --skip-synth")).toMatch(/no changes/i);
  });

  it("destroys everything", async () => {
    const { code, output } = await kept.end();

    expect([code, output]).toEqual([0, expect.stringContaining("every state is empty\nnothing is left")]);
  });
});
