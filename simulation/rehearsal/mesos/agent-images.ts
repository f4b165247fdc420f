import * as fs from "node:fs";
import * as http from "node:http";
import * as path from "node:path";
import { MASTER_PORT } from "../../mesos/http/mesos-release";
import { DockerFetcher, type ImageParts } from "../../mesos/registry/docker-fetcher";
import { parseImageName } from "../../mesos/registry/image-name";
import { LayerStore } from "../../mesos/registry/pulled-image";
import { isRegistryRequest, serveRegistry } from "../../mesos/registry/registry-server";
import type { Machine } from "../machine";
import { IMAGE_PROGRAMS, installRealStart } from "./agent-programs";

const STORE = "/var/lib/mesos/store/docker";
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Options of tar for a user namespace, in which it cannot make devices. A container gets a `/dev` of its own anyway. */
const NO_DEVICES = ["--anchored", "--exclude=dev/*", "--exclude=./dev/*"];

/** The images of an agent in a rehearsal, which it pulls with our `curl`. */
export class AgentImages {
  /**
   * Prepares an agent.
   *
   * @param registries folder with one for each registry, by its host name
   */
  public static async open(machine: Machine, registries: string): Promise<AgentImages> {
    const { port } = (await serve(machine, registries)).address() as { readonly port: number };
    // images from folders come from the masters
    const masters = `--connect-to :${MASTER_PORT}::${MASTER_PORT}`;
    const redirect = `exec /usr/bin/curl ${masters} --connect-to ::127.0.0.1:${port} "\${@/#https:/http:}"`;
    const script = `#!/bin/bash\n# The registries of the rehearsal\n${redirect}\n`;
    fs.mkdirSync(`${machine.root}/run/registry`, { recursive: true });
    fs.writeFileSync(`${machine.root}/run/registry/curl`, script, { mode: 0o755 });
    return new AgentImages(machine);
  }

  private readonly store: LayerStore;
  private readonly fetcher: DockerFetcher;
  private readonly pulls = new Map<string, Promise<ImageParts>>();

  private constructor(private readonly machine: Machine) {
    const { asRoot, hasAllUsers } = machine.mode;
    const tar = [
      "--numeric-owner",
      ...(asRoot.length > 0 ? NO_DEVICES : []),
      ...(hasAllUsers ? [] : ["--no-same-owner"]),
    ];
    this.store = new LayerStore(`${machine.root}${STORE}`, [
      ...asRoot,
      "env",
      `TAR_OPTIONS=${tar.join(" ")}`,
    ]);
    const env = { PATH: `${IMAGE_PROGRAMS}:/run/registry:${PATH}` };
    // this process writes to the store too, by its path on the host
    const inside = (argument: string) => argument.replace(machine.root, "");
    this.fetcher = new DockerFetcher((args) => machine.run(["curl", ...args.map(inside)], { env }));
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
    await installRealStart(this.machine);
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
