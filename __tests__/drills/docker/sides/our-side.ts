import * as path from "node:path";
import type { ContainerSpec } from "../../../../lib/contracts/container-spec";
import { LAUNCHER_DIRECTORY } from "../../../../client/cluster/launcher/entry-point";
import type { ReplicaStatus } from "../../../../client/cluster/replicas";
import { cacheDirectory } from "../../../../simulation/lab/cache";
import { bootPlainMachine } from "../../../../simulation/lab/plain-machine";
import type { LabPlace } from "../../../../simulation/lab/run-lab";
import { shellWord } from "../../../../lib/contracts/shell-word";
import { takeAddresses } from "../../hosts/footprint";
import { LabCluster, runScript } from "../../lab-cluster";
import { newProject } from "../../new-project";
import { shellOf } from "../../rented/shell";
import { builderSettings } from "../images/build-images";
import { SERVER, type Side, type Sizes, succeeded } from "./side";
import { VISITORS } from "./visitors";

const MIB = 2 ** 20;

/** Boots a server, and runs `new` for the project in this folder. Nobody edits the program that it writes. */
export async function ourSide(place: LabPlace, folder: string, print: (line: string) => void): Promise<Side> {
  const { lab, standIns, startProject } = place;
  const application = path.basename(folder);
  const names = { name: "home1-master-agent-1", dnsName: "server.home.arpa" };
  const machine = await bootPlainMachine(lab, {
    ...names,
    number: 1,
    address: SERVER,
    cidr: "192.168.1.0/24",
    memoryMiB: 4096,
  });
  const builder = { CDKTF_MESOS_BUILDER: "buildah", CONTAINERS_STORAGE_CONF: builderSettings() };
  const project = await startProject({
    context: { "cdktf-mesos:labArtifacts": standIns.routes },
    folderImages: { build: true, print, env: { ...process.env, ...builder } },
  });
  const env = { XDG_CACHE_HOME: path.dirname(cacheDirectory(process.env)), CDKTF_MESOS_IMAGE_LOOKUP: "off" };
  await newProject(
    project,
    shellOf(project, print, env),
    application,
    [
      `--compose ${shellWord(folder)} --host admin@${SERVER} --key ${shellWord(lab.privateKeyFile)}`,
      // The private network has the neighbour and Pebble.
      `--address ${VISITORS.guest} --address 192.168.0.0/16`,
    ].join(" "),
  );
  return {
    folder,
    notes: new Map(),
    network: lab.network,
    addName: (name, address) => lab.addName(name, address),
    compose: (line) => {
      print(`      $ cdktf-mesos ${ourWords(line)}`);
      return project.run("bash", ["-c", `node_modules/.bin/cdktf-mesos ${ourWords(line)}`], project.project, {
        env,
        onLine: (printed) => print(`        ${printed}`),
      });
    },
    replicas: async () => {
      const ps = project.run("node_modules/.bin/cdktf-mesos", ["ps", "--json"], project.project, { env });
      const json = /^\[.*/m.exec(await succeeded(ps))?.[0];
      return (JSON.parse(String(json)) as ReplicaStatus[]).flatMap(({ service, mesos }) =>
        mesos
          .filter(({ state }) => state === "TASK_RUNNING")
          .map(({ healthy }) => ({
            service: service.slice(application.length + 1),
            isHealthy: healthy === true,
          })),
      );
    },
    sizes: async (service) => {
      await takeAddresses([{ machine }]);
      const { limits, resources } = await new LabCluster(lab).taskOf(`${application}-${service}`);
      const { mem = 0, cpus = 0 } = resources ?? {};
      const memory = { limitBytes: (limits?.mem ?? mem) * MIB, reservedBytes: mem * MIB };
      return {
        ...memory,
        reservedCpus: cpus,
        ...(await declaredLimits(machine, `${application}-${service}`)),
      };
    },
  };
}

/** Not every lab has the control groups that show these. The stage `kernel` checks that they take effect. */
async function declaredLimits(
  machine: Parameters<typeof runScript>[0],
  task: string,
): Promise<Pick<Sizes, "limitCpus" | "limitProcesses">> {
  const json = await runScript(
    machine,
    `jq --slurp 'last | .container_spec' ${LAUNCHER_DIRECTORY}/tasks/${task}-1-*[0-9].json`,
  );
  const { cpuLimit = 0, processLimit = 0 } = JSON.parse(json) as ContainerSpec;
  return { limitCpus: cpuLimit, limitProcesses: processLimit };
}

/** Our words for a command of Compose. */
function ourWords(line: string): string {
  return line.replace(/^up( -d)?/, "deploy --auto-approve").replace(/^run (?!.*--no-deps)/, "run --deps ");
}
