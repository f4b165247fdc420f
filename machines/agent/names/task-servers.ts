/** Writes the files of the dnsmasq that each task in an application has. */
import type { Application, NamedTask } from "../../runtime/feed/network-tables";
import type { Rows } from "../../runtime/feed/table";
import { namedReplicas } from "../addresses/replica-addresses";
import type { Machine } from "../machine";
import type { Fixed } from "./cluster";
import { type Hosts, hostsFile, serverLines } from "./hosts";
import { ALIASES_FOLDER } from "./paths";
import { aliasHosts, inTaskDomain, ownHosts, serviceHosts } from "./short-names";

/** Time limit for the servers that are starting, which a signal would end. */
const LOCK_SEC = 5;

export class TaskServers {
  private readonly folder: string;
  private isSignalDue: boolean;

  constructor(
    private readonly machine: Machine,
    wake: () => void,
  ) {
    this.folder = machine.root + ALIASES_FOLDER;
    machine.files.makeFolder(`${this.folder}/tasks`, 0o755);
    machine.watch(`${this.folder}/tasks`, wake);
    // An earlier process may have ended between a change and its signal.
    this.isSignalDue = this.containers().length > 0;
  }

  public containers(): string[] {
    return this.machine.files.list(`${this.folder}/tasks`);
  }

  /** The containers that cannot start until they have their files. */
  public waiting(): string[] {
    return this.containers().filter((id) => !this.machine.files.exists(this.fileOf(id, "hosts")));
  }

  /**
   * Skips the containers whose application is unknown.
   *
   * @param offline containers that cannot reach the agent's name server, so that their own needs the full names too
   */
  public write(
    containers: readonly string[],
    tasks: readonly NamedTask[],
    applications: Rows<Application>,
    fixed: Fixed,
    offline: readonly string[],
  ): void {
    if (containers.length === 0) return;
    // Made once, as they are nearly all the lines of each container.
    const services = serviceHosts(tasks, fixed);
    const short = linesOf(services);
    const all = offline.length === 0 ? short : short.concat(linesOf(inTaskDomain(services)));
    const byApplication = Map.groupBy(tasks, ({ names }) => names?.[0] ?? "");
    const replicasOf = Map.groupBy(namedReplicas(applications, tasks, fixed), ({ service }) => service);
    for (const id of containers) {
      const [name = "", address = "", ...aliases] =
        this.machine.files.read(`${this.folder}/tasks/${id}`)?.match(/\S+/g) ?? [];
      const [application, members = []] = [applications.get(name), byApplication.get(name)];
      if (application === undefined) continue;
      const shared = aliasHosts(application, members, fixed, replicasOf);
      const service = members.find(({ addresses }) => addresses.includes(address))?.service;
      const replicas = replicasOf.get(service ?? "");
      // Aliases come first, as dnsmasq gives an address the first of its names. They also win over services.
      const own = new Map([...shared, ...ownHosts({ address, aliases, service }, shared, fixed, replicas)]);
      const common = offline.includes(id) ? all : short;
      const lines = linesOf(own).concat(common.filter((one) => !own.has(one.name)));
      for (const file of ["servers", "hosts"] as const)
        this.replace(id, file, lines.map((one) => one[file]).join(""));
    }
  }

  /** Reloads the name servers if any of their files has changed. */
  public async signal(): Promise<void> {
    if (!this.isSignalDue) return;
    const lock = ["--wait", `${LOCK_SEC}`, `${this.folder}/lock`];
    const kill = ["systemctl", "kill", "--signal=SIGHUP", "mesos-aliases@*.service"];
    const { code, stderr } = await this.machine.processes.run("flock", [...lock, ...kill]);
    if (code !== 0)
      throw new Error(
        `cannot load the aliases of tasks: ${stderr.trim() || "a name server is still starting"}`,
      );
    this.isSignalDue = false;
  }

  private replace(id: string, name: string, text: string): void {
    const { files } = this.machine;
    const before = files.read(this.fileOf(id, name));
    if (text === before) return;
    files.write(this.fileOf(id, name), text, 0o644);
    if (before !== undefined) this.isSignalDue = true;
  }

  private fileOf(id: string, name: string): string {
    return `${this.folder}/containers/${id}/application/${name}`;
  }
}

/** The lines of each name in both files. */
function linesOf(all: Hosts): Record<"name" | "servers" | "hosts", string>[] {
  return [...all].map((one) => ({
    name: one[0],
    servers: serverLines([one[0]], [""]),
    hosts: hostsFile(new Map([one])),
  }));
}
