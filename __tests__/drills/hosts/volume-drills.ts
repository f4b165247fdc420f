import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab/machine";
import { within } from "../../../simulation/lab/within";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { recovery } from "../recovery/drill";
import { killProcess } from "../recovery/recoveries";
import { bash, type LabCluster, mustSucceed } from "../lab-cluster";

/** Folder of the volumes of the app's cluster. */
export const VOLUMES = "/var/lib/cdktf-mesos-volumes/sock-shop";

/** The writer's file. */
const LINES = `${VOLUMES}/lines/data/lines`;

/** How long the writer may take to start again, in seconds. */
const START_SEC = 150;

/** Restarts the task with volumes after a crash of its Mesos agent. */
export const VOLUME_RESTART = recovery(
  "volume-restart",
  "the Mesos agent with volumes is killed and their task is restarted: the new replica writes only after the old one has ended",
  (cluster) =>
    withNewWriter(cluster, async (agent) => {
      await killProcess(agent, "mesos-agent");
      await cluster.untilHealthy();
      const { master } = await cluster.leading();
      await mustSucceed(master, "/opt/cdktf-mesos/launcher/bin/api", "restart-replica", "replica=writer-1");
    }),
);

/** Mesos gives the agent up, while the task with volumes still writes. */
export const VOLUME_AGENT_HANGS = recovery(
  "volume-agent-hangs",
  "the Mesos agent with volumes hangs for 2 minutes while their task writes: the new replica writes only after the old one has ended",
  (cluster) =>
    withNewWriter(cluster, async (agent) => {
      const signal = (name: string) =>
        mustSucceed(agent, "systemctl", "kill", `--signal=${name}`, "--kill-whom=main", "mesos-agent");
      await signal("SIGSTOP");
      await sleep(120_000);
      await signal("SIGCONT");
    }),
);

/** Adds the writer of `volume-program.ts` to the app in a project's copy. */
export function declareWriter({ project }: Pick<SimulatedProject, "project">): void {
  const file = path.join(project, "main.ts");
  const main = fs.readFileSync(file, "utf8").replace("app.synth();", "addWriter(app);\n  app.synth();");
  fs.writeFileSync(file, `${main}\nimport { addWriter } from "./__tests__/drills/hosts/volume-program";\n`);
}

/**
 * Reads what the writer has written.
 *
 * @param earlier what an earlier call has returned
 * @throws Error when a line of that is gone, or two replicas have written at the same time
 */
export async function writtenLines(agent: LabMachine, earlier: readonly string[] = []): Promise<string[]> {
  const lines = (await mustSucceed(agent, "cat", LINES)).split("\n").slice(0, -1);
  const lost = earlier.find((line, index) => lines[index] !== line);
  if (lost !== undefined) throw new Error(`the volume must keep all lines, but "${lost}" is gone`);
  const wrong = lines.findIndex((line, index) => !line.startsWith(`${index + 1} `));
  if (wrong >= 0)
    throw new Error(`only one replica may write, got: ${lines.slice(wrong - 1, wrong + 4).join(", ")}`);
  return lines;
}

/**
 * Deletes the kept volumes by the commands that a destroy has printed.
 *
 * @throws Error when it has printed none for one of them, or anything else is left of the volumes
 */
export async function deleteKept(agent: LabMachine, destroyOutput: string): Promise<void> {
  const commands = ["lines", "monitoring-history"].map((volume) => {
    const line = `local-exec.*volume ${volume} is kept on \\S+ To delete it, run there: sudo (rm -r [\\w/-]+)`;
    const [, command] = new RegExp(line).exec(destroyOutput) ?? [];
    if (command === undefined) throw new Error(`the destroy must name the volume ${volume}, which it keeps`);
    return command;
  });
  const { code, stderr } = await bash(agent, `${commands.join(" && ")} && rmdir "$1" "\${1%/*}"`, VOLUMES);
  if (code !== 0) throw new Error(`only the kept volumes may be left: ${stderr}`);
}

/** Causes a fault on the writer's agent, and waits until another replica writes. */
export async function withNewWriter(
  cluster: LabCluster,
  fault: (agent: LabMachine) => Promise<void>,
): Promise<void> {
  const { machine: agent } = await cluster.taskOf("writer");
  const before = await writtenLines(agent);
  const startOf = (line = "") => line.trim().split(" ")[2];
  await fault(agent);
  await within(START_SEC, "the writer", async () => {
    const last = await mustSucceed(agent, "tail", "-n", "1", LINES);
    if (startOf(last) === startOf(before.at(-1))) throw new Error("no new replica writes");
  });
  // for the next lines of an old replica, if it still runs
  await sleep(2_000);
  await writtenLines(agent, before);
}
