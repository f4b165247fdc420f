import { readFileSync } from "node:fs";
import { join } from "node:path";
import { BOTH_STACKS, cdktf } from "../../../__tests__/drills/cdktf-command";
import { LabCluster, runScript } from "../../../__tests__/drills/lab-cluster";
import { cdktfLine } from "../cdktf-line";
import { measureInLab } from "./measure-in-lab";

/** Part of a deploy, in seconds since the deploy began. */
export interface Span {
  readonly name: string;
  readonly begin: number;
  readonly end: number;
}

/** Times of a deploy of both stacks in a lab. */
export interface BootRun {
  /** Duration of the deploy in seconds. All services are healthy at its end. */
  readonly seconds: number;
  /** The resources that Terraform created in both stacks. */
  readonly resources: readonly Span[];
  /** Parts of each machine's boot, by the name of the machine. */
  readonly machines: ReadonlyMap<string, readonly Span[]>;
  /** Private addresses of the machines, the same in each run. */
  readonly addresses: readonly string[];
}

/** An image for machines, other than the lab's. */
export interface BootImage {
  /** Folder with the disk. */
  readonly disk: string;
  /** Private addresses of the machines that start from it. */
  readonly addresses: readonly string[];
}

const MACHINES = { CDKTF_MESOS_MASTER_COUNT: "3", CDKTF_MESOS_AGENT_COUNT: "3" };
const TIMES = readFileSync(join(__dirname, "boot-times"), "utf8");

/**
 * Deploys both stacks onto 3 masters and 3 agents that boot, and destroys them.
 *
 * @param source folder of the app
 * @param image what the machines start from, if it is not the lab's own image
 * @throws Error with the end of the output, if a command fails
 */
export function bootOnce(source: string, image?: BootImage): Promise<BootRun> {
  return measureInLab(source, async ({ lab, interrupt, startProject }) => {
    for (const address of image?.addresses ?? []) await lab.setCircumstances(address, { image });
    const project = await startProject();
    const resources = new Resources();
    const play = (verb: string) =>
      cdktf(project, [verb, ...BOTH_STACKS], MACHINES, {
        onStart: (child) => interrupt.passTo(child),
        onLine: (line) => resources.hear(line),
      });
    const { began } = resources;
    await play("deploy");
    const seconds = Date.now() / 1000 - began;
    const cluster = new LabCluster(lab);
    const addresses = cluster.all.map(({ address }) => address);
    const machines = await boots(cluster, began);
    await play("destroy");
    return { seconds, resources: resources.created, machines, addresses };
  });
}

/** Times of the resources in Terraform's output. */
class Resources {
  public readonly began = Date.now() / 1000;
  public readonly created: Span[] = [];
  private readonly begun = new Map<string, number>();

  public hear(line: string): void {
    const event = cdktfLine(line);
    if (event === undefined || !("action" in event) || event.action !== "create") return;
    const now = Date.now() / 1000 - this.began;
    if (event.kind === "begun") this.begun.set(event.resource, now);
    const begin = this.begun.get(event.resource);
    if (event.kind === "ended" && begin !== undefined) {
      this.created.push({ name: event.resource, begin, end: now });
    }
  }
}

async function boots(cluster: LabCluster, began: number): Promise<Map<string, Span[]>> {
  const machines = new Map<string, Span[]>();
  for (const [role, members] of Object.entries({ master: cluster.masters, agent: cluster.agents })) {
    for (const [index, machine] of members.entries()) {
      const lines = (await runScript(machine, TIMES)).trim().split("\n");
      machines.set(
        `${role} ${index + 1}`,
        lines.map((line) => spanOf(line, began)),
      );
    }
  }
  return machines;
}

function spanOf(line: string, began: number): Span {
  const [begin, end, ...name] = line.split(" ");
  return { name: name.join(" "), begin: Number(begin) - began, end: Number(end) - began };
}
