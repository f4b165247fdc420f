import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { within } from "../../../simulation/lab/within";
import { MASTER_PORT } from "../../../simulation/mesos/http/mesos-release";
import { SIZE } from "../large-cluster";
import { MASTER } from "../launcher/bench-mesos";
import { MachineFolder } from "../machine-folder";
import { AS_SERVICE, processorSec } from "../measured-process";
import { printFigures } from "../own-network";
import type { Prices, Requests } from "./figures";
import { returnAgents } from "./returning-agents";

// Prints what requests cost a master. agents.ts runs it in namespaces of its own: price-requests.ts FOLDER REQUESTS [MESOS_MASTER]
const [folder = "", requestsText = "", mesosMaster] = process.argv.slice(2);

/** Each request is repeated at least this often, and until it has cost this much. Linux counts in ticks of 0.01 s. */
const LEAST = { times: 5, seconds: 0.5 };
const LIMIT_SEC = 120;

async function fetchBody(path: string, isReusing = false): Promise<Buffer> {
  const request = get(`http://${MASTER}:${MASTER_PORT}${path}`, isReusing ? {} : { agent: false });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  if (response.statusCode !== 200) throw new Error(`the master answers ${response.statusCode} for ${path}`);
  return Buffer.concat(await response.toArray());
}

function startMaster(): ChildProcess {
  if (mesosMaster === undefined)
    return spawn(
      process.execPath,
      [...process.execArgv, join(__dirname, "plain-master.ts"), folder],
      AS_SERVICE,
    );
  const flags = [
    ...[`--ip=${MASTER}`, `--hostname=${MASTER}`, `--work_dir=${folder}`, `--webui_dir=${folder}`],
    // It must have nothing else to do.
    ...[
      "--registry=in_memory",
      "--logging_level=ERROR",
      "--allocation_interval=1hrs",
      "--agent_ping_timeout=15mins",
    ],
  ];
  return spawn(mesosMaster, flags, {
    ...AS_SERVICE,
    env: { ...process.env, LD_LIBRARY_PATH: join(mesosMaster, "../../lib") },
  });
}

async function measure(): Promise<Prices> {
  const master = startMaster();
  async function priceOf(path: string, isReusing?: boolean): Promise<number> {
    const before = processorSec(master);
    for (let times = 1; ; times++) {
      await fetchBody(path, isReusing);
      const used = processorSec(master) - before;
      if (times >= LEAST.times && used >= LEAST.seconds) return used / times;
    }
  }
  function priceOfFile(bytes: number, isReusing?: boolean): Promise<number> {
    new MachineFolder(folder).write("assets/file", "x".repeat(bytes || 1));
    return priceOf("/assets/file", isReusing);
  }

  await within(LIMIT_SEC, "the start of the master", () => fetchBody("/state"));
  const sendSec: number[] = [];
  for (const { bytes, isReusing } of JSON.parse(requestsText) as Requests[])
    sendSec.push(await priceOfFile(bytes, isReusing));
  if (mesosMaster !== undefined) await returnAgents();
  await within(LIMIT_SEC, "the master's rest", async () => {
    if ((await sleep(500, processorSec(master))) + 0.015 < processorSec(master))
      throw new Error("it is still busy");
  });
  const state = String(await fetchBody("/state"));
  const tasks = state.match(/"statuses":/g)?.length ?? 0;
  if (tasks !== SIZE) throw new Error(`the master must know ${SIZE} tasks, got ${tasks}`);
  return { sendSec, buildSec: (await priceOf("/state")) - (await priceOfFile(state.length)) };
}

printFigures(measure());
