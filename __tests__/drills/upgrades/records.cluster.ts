// All that the masters of the previous release have recorded, on AWS with three masters, a disk and a group that AWS scales.
import type { ChildProcess } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { checkOutRelease } from "../../../development/package/extract-commit";
import { FORMAT_RESOURCE } from "../../../lib/contracts/format";
import { cacheDirectory } from "../../../simulation/lab/cache";
import type { LabMachine } from "../../../simulation/lab/machine";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { boxImage } from "../../cycle/containers/box-image";
import { BOX } from "../../cycle/containers/tasks";
import { linkModules } from "../../simulation/rehearsal/small-project";
import { describeCluster, lab, type RunOptions } from "../harness";
import { mustSucceed } from "../lab-cluster";
import { DEPLOY, requireRefusal } from "./migration-drills";
import { OldCluster, PREVIOUS_RELEASE, PROGRAM, REPOSITORY } from "./old-cluster";
import { DESTROY } from "./old-shop";

/** `cache` writes its last row only when it is asked to stop. The job and the step each add a line to `runs`. */
const program = ({ defaults = "", keep = "", mount = "", drop = "" } = {}) => `
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, MesosCluster, MesosJob, MesosTask, Network } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "records");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "records",
  ${defaults}
  network: new Network(stack, "Network", { networkName: "records" }),
  keyName: "rehearsal",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: ["203.0.113.7/32"],
  masterCount: 3,
  agentCount: 1,
});
cluster.addScalingGroup("Burst", { agentType: "t3.medium", minCount: 1, maxCount: 2 });
const common = { cluster, image: "${BOX}", memoryMiB: 64, cpus: 0.05 };
const disk = [{ volume: cluster.addVolume("disk", { sizeGiB: 1 }), path: "/shared" }];
const runs = [{ volume: cluster.addVolume("runs", { deleteOnRemoval: true }), path: "/shared" }];
const idle = ["sleep", "100000"];
const cache = "trap 'sleep 1; echo last >>/shared/rows; exit' TERM QUIT; while :; do sleep 1; done";
new MesosTask(stack, "Database", { ...common, taskName: "database", command: idle, volumes: disk });
new MesosTask(stack, "Cache", {
  ...common,
  taskName: "cache",
  command: ["sh", "-c", cache],
  volumes: [{ volume: cluster.addVolume("anchor", { deleteOnRemoval: true }), path: "/anchor" }, ${mount}],
  ${keep}
});
for (const taskName of ["paused", "many", "none"])
  new MesosTask(stack, taskName, { ...common, taskName, command: idle, ${drop} });
new MesosJob(stack, "Once", {
  ...common,
  jobName: "once",
  command: ["sh", "-c", "echo job >>/shared/runs"],
  volumes: runs,
  runOnDeploy: true,
});
new ComposeApplication(stack, "Application", { cluster, applicationName: "app" });
app.synth();
`;

const COMPOSE = `services:
  prepare:
    image: ${BOX}
    command: sh -c 'echo step >>/shared/runs'
    volumes: ["runs:/shared"]
    restart: "no"
  web:
    image: ${BOX}
    command: httpd -f -p 8080 -h /shared
    volumes: ["runs:/shared"]
    healthcheck: { test: "true" }
    depends_on: [prepare]
volumes:
  runs:
`;

/** A deploy is killed at each of these lines. */
const STEPS = [
  /ending the tasks/,
  /new boot scripts/,
  /master-1: /,
  /\) into the volume/,
  /starting the tasks/,
  /recording the format/,
];

interface Records extends OldCluster {
  readonly modules: string;
  readonly hasRealMesos: boolean;
}

describeCluster(
  {
    name: "records",
    masters: 3,
    agents: 2,
    machines: lab({ onlyContainers: true, prepare }),
    prefersRealPrograms: true,
    start,
    deploy: {
      title: `${PREVIOUS_RELEASE} deploys tasks, and some are stopped or scaled by hand`,
      play: deploy,
    },
    destroy: DESTROY,
  },
  (drill) => {
    drill(
      "records-migrate",
      "a migration that is killed at each step keeps the rows and the records",
      migrate,
      {
        lasting: true,
      },
    );
  },
);

async function prepare(): Promise<{ images: string[] }> {
  const folder = path.join(cacheDirectory(process.env), "records-image");
  fs.rmSync(folder, { recursive: true, force: true });
  return { images: [await boxImage(folder)] };
}

async function start(
  { directory, standIns, startProject }: LabPlace,
  { print, programs }: RunOptions,
): Promise<Records> {
  const [release, source] = [path.join(directory, "release"), path.join(directory, "source")];
  fs.mkdirSync(release);
  checkOutRelease(release, PREVIOUS_RELEASE, ["tools"]);
  const modules = path.join(source, "node_modules");
  linkModules(modules, path.join(release, "lib"));
  const files = {
    "cdktf.json": JSON.stringify({
      language: "typescript",
      app: "node --require tsx/cjs main.ts",
      sendCrashReports: "false",
    }),
    // Without these, the program would find this work tree around the lab, and not its own library.
    "package.json": "{}",
    "tsconfig.json": "{}",
    "main.ts": program({ defaults: "defaultsVersion: 11," }),
    "compose.yaml": COMPOSE,
  };
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(path.join(source, name), text);
  const project = await startProject({ source, context: { "cdktf-mesos:labArtifacts": standIns.routes } });
  const options = {
    stacks: ["records"],
    env: { CDKTF_MESOS_IMAGE_LOOKUP: "off" },
    program: path.join(REPOSITORY, PROGRAM),
    print,
  };
  return Object.assign(new OldCluster(project, options), { modules, hasRealMesos: programs !== undefined });
}

async function deploy(records: Records): Promise<void> {
  const old = { ...records.options, program: path.join(records.modules, "../../release", PROGRAM) };
  await records.command(DEPLOY, 0, old);
  for (const service of ["database", "cache"])
    await records.command(["exec", service, "--", "sh", "-c", "seq 3 >/shared/rows"], 0, old);
  await records.command(["stop", "paused"], 0, old);
  await records.command(["scale", "many=3", "none=0"], 0, old);
}

async function migrate(records: Records): Promise<void> {
  const { cluster, modules, project } = records;
  const [master, agent] = [cluster.masters[0], cluster.agents[0]] as [LabMachine, LabMachine];
  const pins = () => mustSucceed(master, "sh", "-c", "grep -r sha256 /opt/cdktf-mesos/launcher/pins | sort");
  const before = await pins();
  fs.rmSync(modules, { recursive: true });
  linkModules(modules);
  // Only the real Mesos shows the VOLUME of an image.
  const kept = records.hasRealMesos
    ? { keep: "keepImageVolumes: true" }
    : { mount: '{ volume: cluster.addVolume("rows", { deleteOnRemoval: true }), path: "/shared" }' };
  const edited = program({ ...kept, drop: "keepImageVolumes: false" });
  fs.writeFileSync(path.join(project.project, "main.ts"), edited);
  for (const step of STEPS) await killAt(records, step);
  await requireRefusal(records);
  await records.command(DEPLOY);

  const read = async (service: string, file: string) =>
    records.command(["exec", service, "--", "cat", `/shared/${file}`]);
  expect(await read("database", "rows")).toMatch(/^1\n2\n3\n?$/);
  expect(await read("cache", "rows")).toMatch(/^1\n2\n3\nlast\n?$/);
  expect(await read("web", "runs")).toMatch(/^step\n?$/);
  expect(await mustSucceed(agent, "cat", "/var/lib/cdktf-mesos-volumes/records/runs/data/runs")).toMatch(
    /^job\n?$/,
  );
  await within(60, "the replicas", async () => {
    const names = (await cluster.tasks()).map(({ id }) => id.replace(/-\d{14}$/, "")).sort();
    expect(names).toEqual(["app-web-1", "cache-1", "database-1", "many-1", "many-2", "many-3"]);
  });
  expect(await pins()).toEqual(before);
  const { slaves } = (await cluster.leading()).state;
  expect(slaves.filter(({ active }) => active)).toMatchObject(
    [1, 2].map(() => ({ resources: { [FORMAT_RESOURCE]: 1 } })),
  );
  expect(await records.command(["renew", "--dry-run"])).toContain("nothing to do");
  await records.command(["start", "paused"]);
  await records.command(["status"]);
}

async function killAt(records: Records, step: RegExp): Promise<void> {
  let child: ChildProcess | undefined;
  const onLine = (line: string) => {
    records.options.print(`        ${line}`);
    if (step.test(line)) setTimeout(() => child?.kill("SIGKILL"), 300);
  };
  const { code, output } = await records.start(DEPLOY, { onLine, onStart: (started) => (child = started) });
  expect(output).toMatch(step);
  expect(code).not.toBe(0);
}
