import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { attempt } from "../../../lib/contracts/attempt";
import { NODE_JS } from "../../../lib/contracts/file-paths";
import { programText } from "../../../lib/machine/programs";
import type { Task } from "../../../simulation/mesos/cluster-state";
import { WEAVE_SECRET } from "../../kernel-agent/loopback-feed";
import { MASTER } from "../launcher/bench-mesos";
import { MachineFolder } from "../machine-folder";
import { memoryKiB } from "../measured-process";
import { AGENT_LOGIN } from "./counting-mesos";
import type { ByUnit, Memory } from "./figures";
import { installRouter, MACHINES, ROUTER } from "./routed-master";

export const AGENT = "10.0.0.1";

/** All units with a loop that an agent has, apart from those that talk to AWS. */
const UNITS = ["dns", "network", "router-follow", "logs", "metrics", "reboots"];
const SETTINGS = {
  NODE_ROLE: "agent",
  NODE_ADDRESS: AGENT,
  NODE_RESOLVERS: "127.0.0.53",
  MASTERS: MASTER,
  WEAVE_RANGE: "10.32.0.0/12",
};

/** The real units of an agent, at their real paths in the namespaces of this process. */
export class MeasuredAgent extends MachineFolder {
  constructor(
    folder: string,
    private readonly group: string,
  ) {
    super(folder);
    const copy = (from: string, to: string) =>
      fs.cpSync(from, this.path(to), { recursive: true, dereference: true });
    for (const part of ["common", "agent"]) copy(`${MACHINES}/rootfs/${part}`, "");
    installRouter(this);
    copy(this.path(`${ROUTER}/systemd`), "etc/systemd/system");
    // A copy, so that the agent shares its pages with no other process of this computer.
    copy(process.execPath, NODE_JS);
    for (const root of ["opt/cdktf-mesos", ROUTER]) this.write(`${root}/lib/agent.js`, programText("agent"));
    const lines = Object.entries(SETTINGS).map(([name, value]) => `${name}="${value}"\n`);
    this.write("etc/cdktf-mesos/node.env", lines.join(""));
    this.write("etc/cdktf-mesos/secrets/curl", `user = "${AGENT_LOGIN}"\n`);
    this.write("etc/cdktf-mesos/secrets/weave", WEAVE_SECRET);
  }

  /** The end of what its units have printed. */
  get log(): string {
    return this.read("log").slice(-2000);
  }

  start(tasks: readonly Task[]): void {
    const PATH = `${join(__dirname, "bin")}:${process.env.PATH}`;
    const env = { ...SETTINGS, PATH, LOG: this.path("log"), CREDENTIALS_DIRECTORY: "/etc/cdktf-mesos" };
    execFileSync("become-agent", [this.folder, this.group, ...tasks.map(({ container }) => container)], {
      env,
    });
    for (const { container, info, statuses } of tasks)
      fs.writeFileSync(
        `/run/cdktf-mesos-aliases/tasks/${container}`,
        `group0 ${statuses[0]?.container?.address} ${info.name}\n`,
      );
    for (const name of UNITS) execFileSync("systemctl", ["start", `mesos-${name}.service`], { env });
  }

  /** The processor time so far, in seconds. */
  usedSec(): ByUnit {
    return this.byUnit("cpu.stat", (text) => Number(/^usage_usec (\d+)/.exec(text)?.[1]) / 1e6);
  }

  /** @throws Error if a unit has ended, which would look cheap */
  memory(): Memory {
    const total = (kind: string) =>
      this.byUnit("cgroup.procs", (text, unit) => {
        const pids = text.match(/\d+/g);
        if (pids === null) throw new Error(`${unit} has ended: ${this.log}`);
        // A child may have ended meanwhile.
        const kiB = (pid: string) => attempt(() => memoryKiB({ pid: Number(pid) }, kind)) || 0;
        return pids.reduce((sum, pid) => sum + kiB(pid), 0) / 1024;
      });
    return { rssMiB: total("Rss"), pssMiB: total("Pss") };
  }

  private byUnit(file: string, figure: (text: string, unit: string) => number): ByUnit {
    const units = fs.readdirSync("/run/groups").filter((name) => name.startsWith("mesos-"));
    return Object.fromEntries(
      units.map((unit) => [unit, figure(fs.readFileSync(`/run/groups/${unit}/${file}`, "utf8"), unit)]),
    );
  }
}
