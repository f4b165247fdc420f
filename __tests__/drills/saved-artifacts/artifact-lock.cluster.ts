import * as fs from "node:fs";
import * as path from "node:path";
import { LAB_ARTIFACTS } from "../../../lib/contracts/context-keys";
import { buildRegistry } from "../../../simulation/lab/programs/package/image-registry";
import type { Route } from "../../../simulation/lab/programs/package/stand-ins";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext } from "../edit-project";
import { describeStory, lab, type Steps } from "../harness";
import { LabCluster, runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { PROGRAMS } from "./programs";

describeStory({
  name: "artifact-lock",
  title: "without a signed source, all machines get the package and image of the first",
  machines: lab(),
  start,
});

/** Plays the default sources on a bad day: the repository has another key, and Weave's first image is gone. */
async function start({ lab: machines, standIns, startProject }: LabPlace): Promise<Steps> {
  const [signed, file] = standIns.routes.mesos as [Route, Route];
  const second = standIns.routes.weaveImages[0] as Route;
  const { host, pathname } = new URL(file.url as string);
  const site = path.join(standIns.artifacts, host);
  const sources = {
    ...standIns.routes,
    mesos: [
      { ...signed, keyFingerprint: "A".repeat(40) },
      { ...signed, keyFingerprint: undefined, keyUrl: undefined },
    ],
    weaveImages: [{ kind: "image", image: `${host}/first/weave:1` }, second],
  };
  const cluster = { masterCount: 1, agentCount: 0, mastersRunTasks: true, masterType: "m5.2xlarge" };
  const project = await startProject({
    context: { ...cluster, artifacts: undefined, [LAB_ARTIFACTS]: sources },
  });
  const deploy = () => cdktf(project, ["deploy", ...MESOS_STACK]);
  const programs = () =>
    Promise.all(new LabCluster(machines).all.map((machine) => runScript(machine, PROGRAMS)));
  const served = path.join(site, "repository/bookworm/pool/main", pathname);
  let first: string | undefined;
  return {
    "cdktf deploy shows the package's URL and checksum, and names Weave's second source": async () => {
      const output = await deploy();
      for (const line of [
        `using Mesos .* from https://.*${pathname}`,
        `its SHA-256 is ${file.sha256}`,
        `using Weave ${second.image}@sha256:`,
      ])
        requireText("the deploy", output, new RegExp(line));
      [first] = await programs();
    },
    "a later machine refuses a package that has changed since": async () => {
      await publishOtherWeave(site);
      fs.appendFileSync(served, "more");
      changeContext(project, { agentCount: 1 });
      await expect(deploy()).rejects.toThrow();
      const [agent] = new LabCluster(machines).agents.slice(-1);
      expect(agent && (await runScript(agent, "command -v mesos-agent || echo none")).trim()).toBe("none");
    },
    "later machines get the same bytes, also one that AWS starts": async () => {
      fs.copyFileSync(path.join(site, pathname), served);
      changeContext(project, { agentGroups: { Burst: { agentType: "t3.large", minCount: 1, maxCount: 1 } } });
      await deploy();
      await within(300, "the scaled agent", async () =>
        expect(await programs()).toEqual([first, first, first]),
      );
    },
    "a further deploy changes nothing": async () => requireText("the deploy", await deploy(), /No changes/),
    "cdktf destroy removes it": () =>
      cdktf(project, ["destroy", ...MESOS_STACK, "--ignore-missing-stack-dependencies"]),
  };
}

/** Weave's first source comes back, with other programs. */
async function publishOtherWeave(site: string): Promise<void> {
  const root = path.join(site, "other-weave");
  fs.cpSync("/bin/false", path.join(root, "home/weave/weaver"));
  await buildRegistry({ names: ["first/weave"], tag: "1", root, entrypoint: [] }, site);
}
