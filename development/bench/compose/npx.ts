import { startRehearsedProject } from "../../../simulation/rehearsal/rehearsed-project";
import { medianOf } from "../median";
import { type Call, deploy, DEPLOYS, deployUnchanged } from "../update/update-run";
import { copyProduct, writeProject } from "./product";
import { now } from "./traffic";
import { progress, type Workspace } from "./workspace";

/** Seconds of a deploy without changes in a clone, through npx and directly, and the seconds that npx adds to a command in each place. */
export type NpxTimes = Readonly<
  Record<"cdktf" | "ours" | "cdktfDirect" | "oursDirect" | "inClone" | "inProject", number>
>;

/** Deploys the demo shop from a copy of this clone, as the part `update` does, and measures the commands in turn. */
export async function measureNpx(workspace: Workspace, rounds: number): Promise<NpxTimes> {
  progress("npx: deploying the demo shop from a clone");
  const source = copyProduct(workspace.folder("product"));
  const clone = await workspace.rehearsal("clone", (directory) =>
    startRehearsedProject({ source, directory, connected: true }),
  );
  const project = writeProject(workspace.folder("project"), source);
  const version = async (folder: string, program: string, ...args: string[]): Promise<number> => {
    const began = now();
    await workspace.succeed(`${program} ${args.join(" ")} --version`, () =>
      clone.run(program, [...args, "--version"], folder),
    );
    return now() - began;
  };
  const share = async (folder: string): Promise<number> =>
    (await version(folder, "npx", "--no-install", "cdktf-mesos")) -
    (await version(folder, process.execPath, "node_modules/.bin/cdktf-mesos"));
  const shares = async () => ({ inClone: await share(source), inProject: await share(project) });
  const unchanged = (command: readonly string[], call?: Call): Promise<number> =>
    workspace.bounded(command.join(" "), () => deployUnchanged(clone, command, call));

  await workspace.bounded("the deploy of the demo shop", () => deploy(clone, DEPLOYS.cdktf));
  // these two fill the caches
  await unchanged(DEPLOYS.ours);
  await shares();
  const runs: NpxTimes[] = [];
  for (let round = 1; round <= rounds; round++) {
    const [cdktf, ours] = [await unchanged(DEPLOYS.cdktf), await unchanged(DEPLOYS.ours)];
    progress(`npx, round ${round} of ${rounds}: cdktf ${cdktf.toFixed(2)} s, now ${ours.toFixed(2)} s`);
    const cdktfDirect = await unchanged(DEPLOYS.cdktf, "direct");
    const oursDirect = await unchanged(DEPLOYS.ours, "direct");
    runs.push({ cdktf, ours, cdktfDirect, oursDirect, ...(await shares()) });
  }
  return medianOf(runs);
}
