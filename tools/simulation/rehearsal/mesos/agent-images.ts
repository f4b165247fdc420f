import * as fs from "node:fs";
import * as http from "node:http";
import * as path from "node:path";
import { MASTER_PORT } from "../../mesos/http/mesos-release";
import { DockerFetcher, type ImageParts } from "../../mesos/registry/docker-fetcher";
import { parseImageName } from "../../mesos/registry/image-name";
import { LayerStore } from "../../mesos/registry/pulled-image";
import { isRegistryRequest, serveRegistry } from "../../mesos/registry/registry-server";
import { TASK_PROGRAMS } from "../../mesos/task/container";
import type { Machine } from "../machine";

/** Folder of the node's own files, which a rehearsal otherwise leaves packed. */
const NODE_FILES = "/run/node-files";

/** The archive that `receive-files` has kept. */
const ARCHIVE = "/opt/cdktf-mesos/received.tar.gz";

/** Folder of the programs of Mesos: `--launcher_dir`. */
const PROGRAMS = "/run/cdktf-mesos-programs";
const REAL = `${PROGRAMS}/real`;

/** Where these programs are here. */
const TASKS = path.join(__dirname, "../../mesos/task");
const START = path.join(__dirname, "start-in-image.sh");

const IMAGES = `${NODE_FILES}/opt/cdktf-mesos/images/bin`;
const UNIT = `${NODE_FILES}/etc/systemd/system/mesos-agent.service`;
const STORE = "/var/lib/mesos/store/docker";
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** The images of an agent in a rehearsal, and the programs that pull and start them. */
export class AgentImages {
  /**
   * Prepares an agent.
   *
   * @param registries folder with one for each registry, by its host name
   */
  public static async open(machine: Machine, registries: string): Promise<AgentImages> {
    const { port } = (await serve(machine, registries)).address() as { readonly port: number };
    const write = (file: string, text: string) => {
      fs.mkdirSync(path.dirname(file), { recursive: true });
      fs.writeFileSync(file, text, { mode: 0o755 });
    };
    // images from folders come from the masters
    const masters = `--connect-to :${MASTER_PORT}::${MASTER_PORT}`;
    const redirect = `exec /usr/bin/curl ${masters} --connect-to ::127.0.0.1:${port} "\${@/#https:/http:}"`;
    write(
      `${machine.root}/run/registry/curl`,
      `#!/bin/bash\n# The registries of the rehearsal\n${redirect}\n`,
    );
    const programs = [START, ...TASK_PROGRAMS.map((name) => path.join(TASKS, name))];
    for (const program of programs)
      write(`${machine.root}${REAL}/${path.basename(program)}`, fs.readFileSync(program, "utf8"));
    const unpack = `mkdir -p ${NODE_FILES} && tar --extract --gzip --file ${ARCHIVE} --directory ${NODE_FILES}`;
    const link = `ln -sf ${REAL}/* ${PROGRAMS} && ln -sf ${IMAGES}/mesos-containerizer ${PROGRAMS}`;
    // an existing cluster may have none of our files
    await machine.run(["bash", "-c", `if [[ -e ${ARCHIVE} ]]; then ${unpack} && ${link}; fi`]);
    return new AgentImages(machine);
  }

  /** Whether an agent has our programs for images. One of an existing cluster does not, so it cannot pull from the masters. */
  public static isOurs(machine: Machine): boolean {
    return fs.existsSync(`${machine.root}${ARCHIVE}`);
  }

  private readonly containerizer: string;
  private readonly store: LayerStore;
  private readonly fetcher: DockerFetcher;
  private readonly pulls = new Map<string, Promise<ImageParts>>();

  private constructor(private readonly machine: Machine) {
    this.store = new LayerStore(`${machine.root}${STORE}`);
    const env = { PATH: `${IMAGES}:/run/registry:${PATH}` };
    // this process writes to the store too, by its path on the host
    const inside = (argument: string) => argument.replace(machine.root, "");
    this.fetcher = new DockerFetcher((args) => machine.run(["curl", ...args.map(inside)], { env }));
    const folder = fs.existsSync(`${machine.root}${UNIT}`) ? PROGRAMS : REAL;
    this.containerizer = `${folder}/mesos-containerizer`;
  }

  /** All capabilities that tasks may have; undefined if the agent does not limit them. */
  public get capabilities(): readonly string[] | undefined {
    const unit = `${this.machine.root}${UNIT}`;
    if (!fs.existsSync(unit)) return undefined;
    const [, json] = /--bounding_capabilities=(\{[^}]*\})/.exec(fs.readFileSync(unit, "utf8")) ?? [];
    return json === undefined ? undefined : (JSON.parse(json) as { capabilities: string[] }).capabilities;
  }

  /**
   * The command that starts a task.
   *
   * @param place arguments of start-in-image.sh
   * @param task arguments of `mesos-containerizer`
   */
  public start(place: readonly string[], task: readonly string[]): readonly string[] {
    const start = `${REAL}/${path.basename(START)}`;
    return [start, ...place, `${REAL}/first-process.sh`, this.containerizer, ...task];
  }

  /**
   * Pulls an image, and makes the files of a container from it.
   *
   * @param root folder on the machine
   * @param isCached whether one that was pulled before may be out of date
   * @returns the image's settings
   * @throws Error with the message of Mesos
   */
  public async provision(
    image: string,
    root: string,
    isCached = true,
  ): Promise<ReturnType<LayerStore["settings"]>> {
    const pull = (isCached && this.pulls.get(image)) || this.store.pull(this.fetcher, parseImageName(image));
    this.pulls.set(image, pull);
    const parts = await pull.catch((error: unknown) => {
      this.pulls.delete(image);
      throw error;
    });
    await this.store.provision(parts, `${this.machine.root}${root}`);
    return this.store.settings(parts);
  }
}

/** Answers for all registries on a port of the machine. */
async function serve(machine: Machine, registries: string): ReturnType<Machine["listen"]> {
  const server = http.createServer((request, response) => {
    const host = path.basename(request.headers.host ?? "");
    if (isRegistryRequest(request)) serveRegistry(path.join(registries, host), request, response);
    else response.writeHead(404).end();
  });
  const listener = await machine.listen();
  return listener.on("connection", (socket) => server.emit("connection", socket));
}
