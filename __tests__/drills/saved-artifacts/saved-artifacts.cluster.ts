import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab, LabMachine } from "../../../simulation/lab";
import type { Route } from "../../../simulation/lab/programs/package/stand-ins";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import { describeStory, lab, type RunOptions, type Steps } from "../harness";
import { bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { changedSince, footprints } from "../hosts/footprint";
import { LabCluster, runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { PROGRAMS } from "./programs";

describeStory({
  name: "saved-artifacts",
  title: "new machines get Mesos, Weave and Node from a saved folder",
  machines: lab({ system: "debian-13" }),
  start,
});

type Project = SimulatedProject<Lab>;

const DEPLOY = ["deploy", "--auto-approve"];

/** Saves Mesos, Weave and Node after their sources have vanished, and sets up a host and a machine on AWS from that folder. */
async function start(place: LabPlace, { source, print }: RunOptions): Promise<Steps> {
  const hosts = await bootHosts(place.lab, { masters: 1, agents: 1 }, { together: true });
  const [first, second] = hosts as [PlainHost, PlainHost];
  const before = await footprints(hosts);
  const project = await place.startProject();
  const declare = (...agents: string[]) =>
    changeContext(project, { labHosts: { masters: [first.host], agents } });
  let programs = "";
  return {
    "a host is set up from a source without a checksum, which then vanishes": async () => {
      const { url, sha256 } = place.standIns.routes.mesos[1] as Route;
      const { weaveImages } = place.standIns.routes;
      useProgram(project, "saved-artifacts");
      changeContext(project, { artifacts: { mesos: [{ kind: "download", url }], weaveImages } });
      declare(first.host);
      requireText("the deploy", await run(project, DEPLOY), new RegExp(`its SHA-256 is ${sha256}`));
      programs = await runScript(first.machine, PROGRAMS);
      fs.rmSync(place.standIns.artifacts, { recursive: true });
    },
    "save-artifacts copies all three": async () => print(await run(project, ["save-artifacts"])),
    "the folder changes nothing in the live cluster": async () => {
      changeContext(project, { artifactFolder: "artifacts" });
      requireText("the deploy", await run(project, DEPLOY), /no changes/i);
    },
    "a damaged folder is refused, and is saved again without apt's cache": async () => {
      await runScript(first.machine, "apt-get clean");
      await damageAndSave(project);
    },
    "a new host gets the same bytes": async () => {
      declare(first.host, second.host);
      await run(project, DEPLOY);
      expect(await runScript(second.machine, PROGRAMS)).toBe(programs);
    },
    "a destroy leaves the hosts as they were": async () => {
      await run(project, ["destroy", "--auto-approve"]);
      await changedSince(hosts, before);
    },
    "a machine on AWS gets the same bytes": async () => {
      // The shop's guard refuses a source without a checksum. These have vanished too.
      changeContext(project, { artifacts: place.standIns.routes });
      expect(await programsOnAws(project, source, hosts)).toBe(programs);
    },
  };
}

async function damageAndSave(project: Project): Promise<void> {
  const folder = path.join(project.project, "artifacts");
  const name = fs.readdirSync(folder).find((one) => one.endsWith(".deb")) as string;
  fs.truncateSync(path.join(folder, name), 1000);
  requireText("the refusal", await run(project, DEPLOY, 1), /\.deb differs from its checksum/);
  changeContext(project, { artifactFolder: undefined });
  await run(project, ["save-artifacts"]);
  changeContext(project, { artifactFolder: "artifacts" });
}

/** Deploys the demo shop's cluster on one machine. */
async function programsOnAws(project: Project, source: string, hosts: readonly PlainHost[]): Promise<string> {
  fs.copyFileSync(path.join(source, "main.ts"), path.join(project.project, "main.ts"));
  changeContext(project, {
    labHosts: undefined,
    masterCount: 1,
    agentCount: 0,
    mastersRunTasks: true,
    masterType: "m5.2xlarge",
  });
  await cdktf(project, ["deploy", ...MESOS_STACK]);
  const master = new LabCluster(project.account).masters.find((one) =>
    hosts.every(({ machine }) => machine !== one),
  );
  // The first boot must have waited for the upload.
  return runScript(
    master as LabMachine,
    `grep -q '"errors": \\[\\]' /run/cloud-init/result.json || exit\n${PROGRAMS}`,
  );
}

async function run(project: Project, args: readonly string[], wantedCode = 0): Promise<string> {
  const { code, output } = await project.cdktfMesos(args);
  if (code === wantedCode) return output;
  throw new Error(`${args.join(" ")} must exit with ${wantedCode}, got ${code}: ${output.slice(-3000)}`);
}
