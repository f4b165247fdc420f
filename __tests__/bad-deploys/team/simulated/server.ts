/** The team's server: the real launcher on a simulated Mesos, with models of the scripts that commands run there. */
import { sharedResource } from "../../../../lib/contracts/definition-format";
import { sha256 } from "../../../../lib/contracts/hash";
import { BEGIN_LINE } from "../../../../machines/protocol/ssh-sessions";
import { HANDLERS } from "../../../../machines/launcher/api/handlers";
import { ApiSession } from "../../../../machines/launcher/api/session";
import { routeLines } from "../../../../machines/launcher/routes/service-routes";
import type { Host } from "../../../../machines/runtime/system/ports";
import { findRoute, parseRoutes, targetsOf } from "../../../../simulation/rehearsal/router/routes";
import { HostProcess, PATHS } from "../../../launcher/simulation/host-process";
import { LauncherMachine } from "../../../launcher/simulation/launcher-machine";
import type { Agent } from "../../../launcher/simulation/mesos/agent";
import { Cluster } from "../../../launcher/simulation/mesos/cluster";
import type { Task, Witness } from "../../../launcher/simulation/mesos/task";
import { Router } from "../../../launcher/simulation/router";
import type { World } from "../../../launcher/simulation/world/world";
import type { Answer, Replica, Visitor } from "../ground";
import {
  type Environment,
  ENVIRONMENTS,
  hostOf,
  type Images,
  nameIn,
  passwordText,
  SERVICES,
} from "../project";
import type { Child } from "./child";
import { Volumes } from "./volumes";

/** Destinations of uploads are relative to this folder. */
const HOME = "/home/me";
const UPLOAD = `${HOME}/.cdktf-mesos/launcher`;

/** A resource of the agent. As one of a scaling group, it has no router whose confirmation a deploy would wait for. */
const GROUP = "scaled";

const loginOf = (user: string, password: string): string => sha256(btoa(`${user}:${password}`));

export class Server implements Witness {
  public readonly volumes: Volumes;
  private readonly cluster: Cluster;
  private readonly master: LauncherMachine;
  private readonly agent: Agent;
  private readonly router: Router;

  private readonly variables = new WeakMap<Task, Record<string, string>>();

  constructor(
    private readonly world: World,
    private readonly images: Images,
  ) {
    this.cluster = new Cluster(world, 1, this);
    this.agent = this.cluster.addAgent({ cpus: 16, mem: 65536, "format-7": 1, [GROUP]: 1 });
    this.master = new LauncherMachine(this.cluster, this.cluster.machines[0] as LauncherMachine["machine"]);
    this.volumes = new Volumes(world, (name) =>
      this.tasks.some((task) => task.volumes.some((one) => one.includes(`volume-${name}@`))),
    );
    const { disk } = this.master;
    disk.put(`${PATHS.router}/lib/router.sh`, "");
    disk.put(`${PATHS.routerSettings}/secret`, "0".repeat(64));
    disk.put(`${PATHS.routerSettings}/settings.json`, JSON.stringify({ scaledGroups: [GROUP] }));
    this.router = new Router(this.cluster, [this.master], (task) =>
      this.variablesOf(task).FLAKY !== undefined && world.random.chance(0.2) ? 500 : 200,
    );
  }

  public launched(): void {}
  public serves(): void {}
  public removes(): void {}

  /** A version with a mistake crashes before its first health check. */
  public begins(task: Task): void {
    const crashes = this.images.get(task.version)?.crashes || this.variablesOf(task).CRASH !== undefined;
    if (crashes && this.isReplica(task))
      this.world.after(this.world.random.period(0.05, 1.5), () =>
        this.agent.executors.get(task.framework)?.crash(),
      );
  }

  public replicas(): (Replica & { readonly task: Task })[] {
    return ENVIRONMENTS.flatMap((environment) =>
      SERVICES.flatMap((service) =>
        this.tasks
          .filter((task) => task.id.service === nameIn(environment, service) && this.isReplica(task))
          .map((task) => ({
            task,
            id: task.framework,
            environment,
            service,
            serves: task.serves,
            ...(service === "web" && {
              release: Number(this.variablesOf(task).RELEASE),
              version: this.images.get(task.version)?.version,
              isFlaky: this.variablesOf(task).FLAKY !== undefined,
            }),
          })),
      ),
    );
  }

  /** The router has the routes that the launcher publishes, and sends a request to a canary, or to the newest other replica that serves. */
  public visit(environment: Environment, { password, isOutside }: Visitor, record?: string): Answer {
    const routes = parseRoutes(routeLines((this.master.daemon as HostProcess).host).join("\n"));
    const route = findRoute(routes, hostOf(environment), "/");
    if (route === undefined) return { status: 404 };
    if (route.cidrs !== undefined && isOutside) return { status: 403 };
    if (route.login !== undefined && route.login !== (password && loginOf("admin", passwordText(password))))
      return { status: 401 };
    const serving = this.replicas().filter((one) => one.serves && one.environment === environment);
    const { canaries, percent } = this.router.targetsOf(nameIn(environment, "web"));
    const isTried = canaries.some(({ serves }) => serves) && this.world.random.chance(percent / 100);
    const web = serving.findLast(({ task }) => {
      const line = `${task.id.service} address ${this.variablesOf(task).PORT} ${task.id.replica}`;
      return canaries.includes(task) === isTried && targetsOf(route, routes, line).length > 0;
    });
    if (web === undefined) return { status: 503 };
    const isStored = record !== undefined && serving.some(({ service }) => service === "store");
    if (isStored) this.volumes.recordsOf(nameIn(environment, "data")).add(record);
    return { status: 200, release: web.release, isStored };
  }

  public upload(destination: string, content: string): void {
    this.master.disk.put(`${HOME}/${destination}`, content);
  }

  /** Runs a line of a provisioner's script. */
  public async provision(line: string): Promise<number> {
    const { master } = this;
    const [, text, file] = /^echo (.*) >(\S+)$/.exec(line) ?? [];
    if (text !== undefined && file !== undefined) this.upload(file, text);
    const volumes = /\/bin\/volumes offer \w+ (.*)/
      .exec(line)?.[1]
      ?.split(" ")
      .map((word) => word.replace(/:.*/, ""));
    if (volumes)
      this.agent.addResources(
        Object.fromEntries([...volumes, ...volumes.map(sharedResource)].map((name) => [name, 1])),
      );
    if (!line.includes("/bin/install-launcher ")) return 0;
    const owner = master.disk.read(`${UPLOAD}/etc/owner`)?.match(/\S+/g) ?? [];
    const amendments = `${UPLOAD}/etc/amendments-of-${owner[0]}`;
    master.disk.put(amendments, master.disk.read(`${UPLOAD}/etc/amendments`) ?? "");
    if (master.disk.read(`${UPLOAD}/etc/guest`)?.trim() !== owner[0]) master.daemon?.kill();
    await this.world.sleep(2);
    // It fails at its last step, because a simulated master serves no files.
    await master.run("amend-services", [amendments, ...owner]);
    return 0;
  }

  /** Runs a command that has come by SSH. */
  public async ssh(child: Child, command: string): Promise<number> {
    await this.world.sleep(0.005);
    child.print(BEGIN_LINE);
    if (!command.includes("/usr/bin/perl")) child.complain(BEGIN_LINE);
    if (command.includes("/bin/api")) return this.serveApi(child);
    const [, script] = / volume-data (.*)$/.exec(command) ?? [];
    if (script !== undefined)
      return this.volumes.script(
        child,
        script.split(" ").map((word) => word.replaceAll("'", "")),
      );
    const [, framework] = /--held (\S+)(?: 2>&1)?$/.exec(command) ?? [];
    if (framework !== undefined) return this.enter(child, framework);
    if (command.includes("unshare --net")) return (child.print("1\n"), child.input.then(() => 1));
    // The question whether a backup lacks a folder.
    if (command.includes("/incoming/")) return 1;
    if (command.includes("CLUSTER_NAME")) child.print('launcher\nCLUSTER_NAME="shop"\n');
    if (command.includes("NODE_ADDRESS")) child.print(`${this.agent.machine.address}\n`);
    return 0;
  }

  /** Runs the `sleep` of a one-off container, or the job of a copy. */
  private async enter(child: Child, framework: string): Promise<number> {
    const executor = this.agent.executors.get(framework);
    const definition = JSON.stringify(executor?.task.info);
    const seconds = Number(/sleep\W+(\d+)/.exec(definition)?.[1]);
    const [, mark] = /"\/app\/mask","([\w-]+)"/.exec(definition) ?? [];
    executor?.hang();
    if (executor && mark !== undefined) {
      const [, volume = "", part = ""] = /-volumes\/shop\/([\w-]+)\/(\w+)/.exec(definition) ?? [];
      const code = await this.volumes.mask(volume, part, mark, () => executor.task.hasProcesses);
      if (code !== 137) executor.finish();
      return code;
    }
    for (
      const end = this.world.time + seconds;
      this.world.time < end && !child.hasEnded;
      await this.world.sleep(1)
    )
      if (!executor?.task.hasProcesses) return 137;
    executor?.finish();
    return 0;
  }

  private async serveApi(child: Child): Promise<number> {
    const { master } = this;
    const process = new HostProcess(this.cluster, master.machine, master.disk, "api");
    const { processes } = process.host;
    const run: typeof processes.run = async (program, args, ...rest) =>
      program.endsWith("/accept-routes") ? this.acceptRoutes(args) : processes.run(program, args, ...rest);
    const host: Host = { ...process.host, processes: { ...processes, run } };
    const session = new ApiSession(host, master.socketOf(process), HANDLERS, {
      write: (text) => child.print(text),
    });
    child.onInput = (text) => text.split("\n").forEach((line) => session.receive(line));
    await child.input;
    await session.end();
    process.kill();
    return 0;
  }

  private acceptRoutes([name, upload = "", secretsFile = ""]: readonly string[]) {
    const read = <T>(file: string) => JSON.parse(`${this.master.disk.read(file)}`) as T;
    const [routing, secrets] = [
      read<{ routes: { user?: string }[] }>(upload),
      read<Record<string, string>>(secretsFile),
    ];
    const routes = routing.routes.map(({ user, ...route }, index) =>
      user === undefined
        ? route
        : { ...route, login: loginOf(user, atob(`${secrets[`route-${index + 1}-password`]}`)) },
    );
    return { code: 0, stdout: `${name} ${JSON.stringify({ ...routing, routes })}\n`, stderr: "" };
  }

  private get tasks(): Task[] {
    return [...this.agent.executors.values()].map(({ task }) => task);
  }

  private isReplica({ id, isOneOff }: Task): boolean {
    return !id.isFill && !isOneOff;
  }

  private variablesOf(task: Task): Record<string, string | undefined> {
    const { variables = [] } = task.info.command.environment ?? {};
    return this.variables.getOrInsertComputed(task, () =>
      Object.fromEntries(
        variables.map(({ name, value, secret }) => [
          name,
          secret?.type === "VALUE" ? atob(secret.value.data) : `${value}`,
        ]),
      ),
    );
  }
}
