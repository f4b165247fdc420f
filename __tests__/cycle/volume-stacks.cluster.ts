import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { describeTerraform } from "../support/terraform";
import { KeptProject, writeHostsProject } from "../simulation/kept-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const ON_AWS = `
for (const one of [base, shop]) new AwsProvider(one, "Aws", { region: "eu-west-1" });
const own = new MesosCluster(base, "Mesos", { ...common, keyName: "my-key-pair", adminCidrs: ["0.0.0.0/0"], mastersRunTasks: true });`;

const ON_HOSTS = `
const [one, nas] = [{ host: "192.0.2.11" }, { host: "192.0.2.12", name: "nas" }];
const own = new HostCluster(base, "Mesos", { ...common, masters: [one], agents: [one, nas] });`;

/** @param volume an expression for the volume of the task, which is in the stack `shop` */
const program = (cluster: string, volume: string) => `
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { HostCluster, MesosCluster, MesosTask, Volume } from "cdktf-mesos";

const app = new App();
const [base, shop] = [new TerraformStack(app, "base"), new TerraformStack(app, "shop")];
const common = { clusterName: "one", ssh: { privateKeyFile: "~/.ssh/id_ed25519" }, router: { cidrs: ["0.0.0.0/0"] } };
${cluster}
const cluster = MesosCluster.fromCluster(shop, "Mesos", own);
new MesosTask(shop, "Web", {
  cluster, taskName: "web", image: "nginx:1.27", memoryMiB: 64, routes: [{ port: 80 }], volumes: [{ volume: ${volume}, path: "/data" }],
});
app.synth();
`;

const DEPLOY = "npx cdktf-mesos deploy --auto-approve";
const FOLDER = "/var/lib/cdktf-mesos-volumes/one/data";
const NOTE = `${FOLDER}/data/note`;

/** Rehearses a program whose cluster's stack declares the volume, and writes a note into that. */
function rehearsed(cluster: string, options: string, agent: string) {
  const { directory, remove } = temporaryDirectory();
  let kept: KeptProject;
  /** The output of commands that must succeed, in one line. */
  async function run(commands: string): Promise<string> {
    const { code, output } = await kept.shell(commands);
    if (code !== 0) throw new Error(`${commands} must succeed, got:\n${output.slice(-6000)}`);
    return output.replace(/[\s│]+/g, " ");
  }
  beforeAll(async () => {
    writeHostsProject(directory);
    const volume = `Volume.fromId(cluster, own.addVolume("data", { ${options} }).volumeId)`;
    writeFileSync(join(directory, "main.ts"), program(cluster, volume));
    kept = await KeptProject.start("rehearse", directory);
    await run(`npx cdktf-mesos ssh ${agent} -- 'echo my rows | sudo tee ${NOTE}'`);
  });
  afterAll(async () => {
    await kept.end();
    remove();
  });
  return {
    run,
    read: (node = agent) => run(`npx cdktf-mesos ssh ${node} -- sudo cat ${NOTE}`),
    async declareInShop(more: string): Promise<void> {
      const volume = `new Volume(shop, "Data", { cluster, volumeName: "data", ${more} })`;
      writeFileSync(join((await kept.shell("pwd")).output, "main.ts"), program(cluster, volume));
    },
  };
}

describeTerraform("a disk that moves to the stack of its task", () => {
  const { run, read, declareInShop } = rehearsed(ON_AWS, "sizeGiB: 1", "master-1");

  it("stays until the new declaration takes its data", async () => {
    await declareInShop("sizeGiB: 1");
    expect(await run(`! ${DEPLOY}`)).toContain("Set 'useKeptData' of the volume");
    expect(await read()).toContain("my rows");

    await declareInShop("sizeGiB: 1, useKeptData: true");
    await run(DEPLOY);

    expect(await read()).toContain("my rows");
  });

  it("gets the data of a snapshot back", async () => {
    const snapshot = await run("grep -om 1 'snap-[0-9a-f]*' terraform.shop.tfstate");
    await run(`npx cdktf-mesos ssh master-1 -- 'echo later rows | sudo tee ${NOTE}'`);

    expect(await run(`npx cdktf-mesos restore data ${snapshot}`)).toContain("data is restored");
    expect(await read()).toContain("my rows");
  });

  it("follows a machine that the cluster's stack replaces", async () => {
    await run("npx cdktf-mesos replace master-1 --accept");

    expect(await read()).toContain("my rows");
  });
});

describeTerraform("a folder that moves to the stack of its task", () => {
  const { run, read, declareInShop } = rehearsed(ON_HOSTS, 'host: "nas", deleteOnRemoval: true', "nas");
  const tasks = async () =>
    (await run("npx cdktf-mesos status --json")).match(/"task":"web-[^"]+","framework":"[^"]+"/g);

  it("is not deleted, does not start empty on another host, and restarts nothing", async () => {
    const before = await tasks();
    await declareInShop("deleteOnRemoval: true");
    expect(await run(`! ${DEPLOY}`)).toContain("set 'host' of the volume to nas");

    await declareInShop('deleteOnRemoval: true, host: "nas", useKeptData: true');
    await run(DEPLOY);

    expect(await read()).toContain("my rows");
    expect(before).toHaveLength(1);
    expect(await tasks()).toEqual(before);
  });

  it("moves to another host from there", async () => {
    await declareInShop("deleteOnRemoval: true");
    const output = await run("npx cdktf-mesos move-volume --auto-approve");
    const advice = /npx \S+ volumes --delete \S+/.exec(output)?.[0];

    expect(await run(`${advice} --auto-approve`)).toMatch(/deleted data\.moved-\S+ on nas/);
    expect(await read("master-1")).toContain("my rows");
  });

  it("is known to recover, and goes with its own stack", async () => {
    await run(`npx cdktf-mesos ssh master-1 -- sudo rm -r ${FOLDER}`);
    expect(await run("! npx cdktf-mesos recover --auto-approve")).toContain("the volume data is lost");
    expect(await run("npx cdktf-mesos recover --auto-approve --start-empty data")).toContain("is recovered");

    await run(
      `npx cdktf-mesos ssh master-1 -- sudo ls ${FOLDER}; npx cdktf-mesos destroy shop --auto-approve`,
    );
    await run(`! npx cdktf-mesos ssh master-1 -- sudo ls ${FOLDER}`);
  });
});
