import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, openSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { launcherFolder } from "../../../lib/deployment/launcher-folder";
import { LABELS } from "../../../lib/contracts/definition-format";
import { LEADER } from "../large-cluster";
import { MachineFolder } from "../machine-folder";
import { processorSec } from "../measured-process";
import { printFigures } from "../own-network";
import { BusyCluster } from "./busy-cluster";
import { type JobFigures, JOBS, MINUTES } from "./jobs";
import { plainCensusSec } from "./plain-census";

// Prints the figures of the jobs as JSON. jobs.ts runs it in namespaces of its own: measure.ts FOLDER
const [folder = ""] = process.argv.slice(2);

const [FOLLOWER, WITHOUT_JOBS] = ["127.0.0.3", "127.0.0.4"];
const SETTINGS = { tries: 1, timeLimitSec: 60, startTimeoutSec: 600, timeZone: "UTC", schedule: "minutely" };
const NAMES = Array.from({ length: JOBS }, (_, number) => `job${number}`);

/** A folder with the files of a master, and its launcher. */
class Master extends MachineFolder {
  readonly process: ChildProcess;

  /** @param declared the jobs are due at each full minute after this time, in seconds since 1970 */
  constructor(address: string, jobs: readonly string[], declared: number) {
    super(join(folder, address));
    cpSync(launcherFolder(), this.path("launcher"), { recursive: true });
    this.write("launcher/etc/master", `zk://${address}:2181/mesos`);
    this.write("launcher/etc/launchers", "3\n");
    this.write("etc/cdktf-mesos/facts.env", `NODE_ADDRESS="${address}"\n`);
    const labels = [
      { key: LABELS.job, value: "yes" },
      { key: LABELS.definition, value: "hash" },
    ];
    for (const name of jobs) {
      const definition = { name, task_id: { value: name }, resources: [], labels: { labels } };
      this.write(`launcher/jobs/${name}.json`, `${JSON.stringify(definition)}\n`);
      this.write(
        `launcher/jobs/${name}.job`,
        `${JSON.stringify({ hash: "hash", declaredAt: declared, ...SETTINGS })}\n`,
      );
    }
    this.process = spawn(process.execPath, [this.path("launcher/launcher.js"), "serve"], {
      // a session of its own, like a service of a real machine
      detached: true,
      env: { PATH: `${__dirname}:${process.env.PATH}`, CDKTF_MESOS_SYSTEM_FOLDER: this.folder },
      stdio: ["ignore", "ignore", openSync(this.path("log"), "a")],
    });
  }

  /** Seconds until it has asked all agents. */
  async censusSec(): Promise<number> {
    const begin = Date.now();
    while (this.read("run/cdktf-mesos/jobs/waits") !== "\n") {
      if (Date.now() - begin > 60_000) throw new Error(`the census takes over a minute: ${this.read("log")}`);
      await sleep(50);
    }
    return (Date.now() - begin) / 1000;
  }

  successes(): number {
    return NAMES.flatMap((name) => this.read(`launcher/jobs/${name}.runs`).match(/\tTASK_FINISHED\t/g) ?? [])
      .length;
  }
}

async function measure(): Promise<JobFigures> {
  const cluster = new BusyCluster();
  const baselineSec = await plainCensusSec();
  const firstMs = Math.ceil((Date.now() + 20_000) / 60_000) * 60_000;
  const masters = [LEADER, FOLLOWER].map((address) => new Master(address, NAMES, firstMs / 1000 - 1));
  const census = Math.max(...(await Promise.all(masters.map((master) => master.censusSec()))));
  const processes = [new Master(WITHOUT_JOBS, [], 0), ...masters].map((master) => master.process);
  await sleep(Math.max(0, firstMs - Date.now()));

  const [before, censusRequests] = [processes.map(processorSec), cluster.agentRequests];
  await sleep(MINUTES * 60_000 - 1_000);
  const [view = 0, leader = 0, follower = 0] = processes.map(
    (one, index) => (processorSec(one) - (before[index] ?? 0)) / (MINUTES * 60),
  );
  return {
    view,
    leader,
    follower,
    censusSec: census,
    agentRequests: cluster.agentRequests - censusRequests,
    baselineSec,
    runs: cluster.runs.length,
    distinct: new Set(cluster.runs.map(({ info }) => info.task_id.value)).size,
    recorded: Math.min(...masters.map((master) => master.successes())),
    latestSec: Math.max(...cluster.runs.map(({ statuses }) => (statuses[0]?.at ?? 0) % 60)),
  };
}

printFigures(measure());
