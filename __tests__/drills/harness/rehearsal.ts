import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterState } from "../../../simulation/mesos/cluster-state";
import { NodeCluster, type NodeClusterOptions } from "../../simulation/rehearsal/node-cluster";
import type { Machines, OpenMachines, RunOptions } from "./drill";

/** The machines of a rehearsal, with a simulated Mesos and without Terraform. */
export interface RehearsalPlace {
  readonly nodes: NodeCluster;
  /** Each is called after every event of Mesos. */
  readonly watchers: ((state: ClusterState) => void)[];
}

/** Machines that are namespaces, and start within seconds. `--agents` does not apply to them. */
export function rehearsal(needs: Omit<NodeClusterOptions, "masters" | "watch">): Machines<RehearsalPlace> {
  const open = async ({ masters }: RunOptions): Promise<OpenMachines<RehearsalPlace>> => {
    const watchers: RehearsalPlace["watchers"] = [];
    const nodes = new NodeCluster({
      ...needs,
      masters,
      watch: (state) => watchers.forEach((watch) => watch(state)),
    });
    await nodes.boot().catch(async (error: unknown) => {
      await nodes.close();
      throw error;
    });
    return {
      place: { nodes, watchers },
      slowdown: 1,
      switchOn: async () =>
        void (await Promise.all(nodes.switchedOff.map((address) => nodes.powerOn(address)))),
      saveLogs: async (folder) => {
        rmSync(folder, { recursive: true, force: true });
        mkdirSync(folder, { recursive: true });
        for (const address of [...nodes.running, ...nodes.switchedOff]) {
          const journal = nodes.journalOf(address);
          writeFileSync(join(folder, `${address}.log`), existsSync(journal) ? readFileSync(journal) : "");
        }
      },
      howToReach: async () => [
        "A shell on each machine, until it reboots:",
        ...nodes.running.map((address) => shellOn(nodes, address)).sort(),
      ],
      close: () => nodes.close(),
    };
  };
  return { onlyContainers: true, open };
}

function shellOn(nodes: NodeCluster, address: string): string {
  const { pid, mode } = nodes.instance(address).machine;
  const role = nodes.masters.includes(address) ? "master" : "agent";
  return `  ${role} ${address}: nsenter --target ${pid} ${mode.nsenter.join(" ")} --root --wd /bin/bash`;
}
