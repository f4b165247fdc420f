import * as fs from "node:fs";
import * as path from "node:path";
import { build, cacheDirectory, keyOf } from "../../simulation/lab/cache";
import { RESOLVER } from "../../simulation/lab/cloud-init-seed";
import { removeGroups } from "../../simulation/lab/control-groups";
import { LabNamespace } from "../../simulation/lab/lab-namespace";
import { NameServer } from "../../simulation/lab/name-server";
import { within } from "../../simulation/lab/within";
import { type CommandRun, outputOf } from "../../simulation/project/command-run";

/** From the folder of the lab. */
const INSTALL = "../../development/docker/bin/install-engine";

/** It exists only in the engine's namespaces, which have a /run of their own. */
export const SOCKET = "/run/private-docker/docker.sock";

const START_SEC = 120;

/** Options of a private Docker engine. */
export interface EngineOptions {
  /** A new folder for its images and containers, which is removed at the end. */
  readonly directory: string;
  /** The addresses of its host, at which published ports answer. */
  readonly addresses: readonly string[];
  readonly print: (line: string) => void;
}

/**
 * A real Docker engine with Compose, which needs root. It has its own processes, mounts, network and socket, so it reaches no registry
 * and no other engine. It ends with this process.
 */
export class DockerEngine {
  /**
   * Installs Docker into the lab's cache if it is missing there, and starts it.
   *
   * @throws Error with the end of its log, if it does not answer
   */
  public static async start({ directory, addresses, print }: EngineOptions): Promise<DockerEngine> {
    const programs = path.join(cacheDirectory(process.env), "docker", `engine-${keyOf([INSTALL])}`);
    await build(programs, INSTALL, [], print);
    const network = await LabNamespace.open([RESOLVER, ...addresses]);
    try {
      const names = await NameServer.start(network, path.join(directory, "names"));
      const engine = new DockerEngine(network, names, directory, clientEnvironment(programs, directory));
      await engine.startDaemon();
      return engine;
    } catch (error) {
      await network.close();
      throw error;
    }
  }

  /** Relative, so that the limits of this process also hold for containers. */
  private readonly group = `cdktf-mesos-docker-${process.pid}-${Date.now()}`;

  private constructor(
    /** The namespaces of its host. */
    public readonly network: LabNamespace,
    /** The resolver that containers ask for outside names. */
    public readonly names: NameServer,
    private readonly directory: string,
    private readonly env: Readonly<Record<string, string>>,
  ) {}

  /** Runs a line of Bash on its host, where `docker` and `docker compose` use this engine. */
  public run(line: string, folder = this.directory, onLine?: (line: string) => void): Promise<CommandRun> {
    const argv = ["env", "--chdir", folder, "bash", "-c", line];
    return outputOf(this.network.start(argv, { env: this.env, stdio: ["ignore", "pipe", "pipe"] }), onLine);
  }

  /** Kills the engine and its containers, and removes their control groups and files. */
  public async close(): Promise<void> {
    await this.network.close();
    for (const group of groupsNamed(this.group)) await removeGroups(group);
    fs.rmSync(this.directory, { recursive: true, force: true });
  }

  private async startDaemon(): Promise<void> {
    const file = path.join(this.directory, "log");
    const log = fs.openSync(file, "w");
    const argv = [path.join(__dirname, "bin/run-engine"), this.directory, this.group, "--dns", RESOLVER];
    this.network.start(argv, { env: this.env, stdio: ["ignore", log, log] });
    fs.closeSync(log);
    await within(START_SEC, "the private Docker engine", async () => {
      const { code } = await this.run("docker version");
      if (code !== 0) throw new Error(fs.readFileSync(file, "utf8").slice(-1000));
    });
  }
}

/** Writes the client's settings, so that it uses neither the user's logins nor this computer's plugins. */
function clientEnvironment(programs: string, directory: string): Record<string, string> {
  const settings = path.join(directory, "client");
  const cliPluginsExtraDirs = [path.join(programs, "usr/libexec/docker/cli-plugins")];
  fs.mkdirSync(settings, { recursive: true });
  fs.writeFileSync(path.join(settings, "config.json"), JSON.stringify({ cliPluginsExtraDirs }));
  return {
    PATH: `${programs}/usr/sbin:${programs}/usr/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
    HOME: directory,
    DOCKER_CONFIG: settings,
    DOCKER_HOST: `unix://${SOCKET}`,
    COMPOSE_BAKE: "false",
  };
}

/** Where runc may have put a relative group: below ours in each hierarchy of version 1, and beside ours in version 2. */
function groupsNamed(name: string): string[] {
  const column = (file: string, pattern: RegExp): string[] =>
    fs.readFileSync(`/proc/self/${file}`, "utf8").match(pattern) ?? [];
  const parents = column("cgroup", /(?<=:)\/.*/g).flatMap((own) => [own, path.dirname(own)]);
  return column("mounts", /\S+(?= cgroup2? )/g).flatMap((root) =>
    ["/", ...parents].map((parent) => path.join(root, parent, name)),
  );
}
