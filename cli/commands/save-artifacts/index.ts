import { join } from "node:path";
import { Command } from "commander";
import { folderPath, NODE_FILE, WEAVE_FILE } from "../../../lib/contracts/artifact-folder";
import { NODE_JS_FOLDER } from "../../../lib/contracts/file-paths";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { allHosts, machineName } from "../../../client/cluster/machine-names";
import { onEach } from "../../../client/cluster/ssh/run";
import { Interrupted, outputOf, startScript } from "../../../client/cluster/ssh/stream";
import { clusterHelp } from "../../command-line/help";
import { print, warn } from "../../../client/terminal/print";
import { type Store, writeFolder } from "./write-folder";

const SCRIPT = join(__dirname, "bin/pack-artifact");

/** A file to save, and the machines that have it. */
interface Wanted {
  readonly program: "Mesos" | "Weave" | "Node";
  readonly name: string;
  readonly hosts: readonly string[];
}

export const command: Command = new Command("save-artifacts")
  .description(
    "Copy the Mesos package, Weave's image and Node from your machines into a folder, with their checksums. " +
      "Set artifactFolder to that folder, and new machines get them from it instead of downloading them.",
  )
  .argument("[folder]", "where to save them", "artifacts")
  .addHelpText(
    "after",
    clusterHelp("all are saved", "all are saved, but a machine did not answer, and may have another system"),
  )
  .action(async (folder: string) => save(await cluster(), folder));

async function save(cluster: DeployedCluster, folder: string): Promise<void> {
  const systems = await hostsBySystem(cluster);
  await writeFolder(folderPath(folder), async (store) => {
    for (const [system, hosts] of systems)
      await copy(cluster, { program: "Mesos", name: `mesos-${system}.deb`, hosts }, store);
    const hosts = [...systems.values()].flat();
    await copy(cluster, { program: "Weave", name: WEAVE_FILE, hosts }, store);
    const withNode = (await onEach(cluster, hosts, `ls ${NODE_JS_FOLDER}/${NODE_FILE}`)).filter(
      ({ status }) => status === 0,
    );
    if (withNode.length === 0)
      warn("no machine has Node's archive, so new ones will download it; deploy, and save again");
    else
      await copy(
        cluster,
        { program: "Node", name: NODE_FILE, hosts: withNode.map(({ host }) => host) },
        store,
      );
  });
  print(`Saved to ${folder}. Keep that folder with your backups.`);
  print(
    `To set up new machines from it, give your cluster this property:\n\n  artifactFolder: ${JSON.stringify(folder)}`,
  );
}

/** The machines that answer, by systems like `debian-13`. Each system may have another build of Mesos. */
async function hostsBySystem(cluster: DeployedCluster): Promise<Map<string, string[]>> {
  const responses = await onEach(cluster, allHosts(cluster), '. /etc/os-release && echo "$ID-$VERSION_ID"');
  const systems = new Map<string, string[]>();
  for (const { host, stdout, stderr } of responses) {
    const system = stdout.trim();
    if (/^[a-z]+-[\d.]+$/.test(system)) {
      systems.set(system, [...(systems.get(system) ?? []), host]);
    } else {
      warn(`skipping ${machineName(cluster, host)}: ${stderr || `unknown system ${JSON.stringify(system)}`}`);
      process.exitCode = 1;
    }
  }
  if (systems.size === 0) throw new Error("no machine answered, so nothing was saved");
  return systems;
}

/** Copies a file from the first machine that can send it. */
async function copy(cluster: DeployedCluster, { program, name, hosts }: Wanted, store: Store): Promise<void> {
  for (const host of hosts) {
    print(`Copying ${program} from ${machineName(cluster, host)}`);
    try {
      const bytes = await store(name, outputOf(startScript(cluster, host, SCRIPT, program.toLowerCase())));
      return print(`  ${name}: ${(bytes / 2 ** 20).toFixed(1)} MiB`);
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      warn((error as Error).message);
    }
  }
  throw new Error(`could not copy ${name} from any machine; the folder is unchanged`);
}
