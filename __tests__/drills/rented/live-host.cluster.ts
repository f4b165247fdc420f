import { cpSync } from "node:fs";
import { join } from "node:path";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { updateApp } from "../../../development/package/update-app";
import { publishHello } from "../everyday/hello";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import { describeStory, type RunOptions, type Steps } from "../harness";
import { changedSince, footprints, takeAddresses } from "../hosts/footprint";
import { LabCluster, runScript } from "../lab-cluster";
import { bootHost } from "../one-server/server-stack";
import { startEarlier } from "../upgrades/earlier-release";
import { IMAGE } from "./declared";
import { KEPT_DATA, writeNote } from "./notes";
import { rentedLab } from "./rented-lab";
import { DEPLOY, DESTROY, shellOf } from "./shell";

/** The last release whose mounts fail on Debian 13, and which may list packages of a host's owner as its own. */
const RELEASE = "ba7bb509";

describeStory({
  name: "rented-live",
  title: "a deploy fixes the mounts and the list of packages on a host of an earlier release",
  machines: rentedLab(),
  start: liveHost,
});

/** A host of that release gets both fixes from a plain deploy. */
async function liveHost(place: LabPlace, { print }: RunOptions): Promise<Steps> {
  const server = await bootHost(place.lab, 1, "master-agent");
  const { host, machine } = server;
  await publishHello(place.standIns.artifacts, "hello", IMAGE);
  const project = await startEarlier(place, RELEASE, { labRented: { host, hasNotes: false } });
  for (const file of ["rented/main.ts", "rented/declared.ts", "hosts/host-stack.ts"])
    cpSync(join(__dirname, "..", file), join(project.project, "__tests__/drills", file));
  useProgram(project, "rented");
  const type = shellOf(project, print);
  const cluster = new LabCluster(place.lab);
  const before = await footprints([server]);
  return {
    [`${RELEASE} sets up a host, whose list of our packages wrongly has sshd`]: async () => {
      await cdktf(project, ["deploy", ...MESOS_STACK]);
      await takeAddresses([server]);
      await cluster.taskOf("hello");
      await runScript(machine, "echo package openssh-server >>/var/lib/cdktf-mesos/host/came");
    },
    "a deploy of this version restarts no task, and starts a new one with every kind of mount": async () => {
      updateApp(project.project);
      useProgram(project, "rented");
      changeContext(project, { labRented: { host, hasNotes: true } });
      await cluster.whileTasksGoOn(() => type(DEPLOY));
      await writeNote(type, machine, "saved");
    },
    "a destroy keeps sshd and its keys": async () => {
      await type(DESTROY);
      await changedSince([server], before, KEPT_DATA);
    },
  };
}
