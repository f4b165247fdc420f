import { spawn, spawnSync } from "node:child_process";
import { openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { MasterState } from "../../../machines/runtime/model/mesos-json";
import { MASTER_PORT } from "../../../simulation/mesos/http/mesos-release";
import { type BenchMesos, MASTER } from "./bench-mesos";

const AGENTS = 3;
const START_MS = 60_000;

/**
 * Starts a real master and its agents, without TLS or isolation. Its tasks are `sleep`.
 *
 * @param master the program; the others must be where `make install` puts them
 * @throws Error if the agents do not register
 */
export async function startRealMesos(folder: string, master: string): Promise<BenchMesos> {
  const prefix = join(master, "../..");
  const paths = ["sbin", "bin"].map((name) => join(prefix, name));
  const environment = { PATH: [...paths, process.env.PATH].join(":"), LD_LIBRARY_PATH: join(prefix, "lib") };
  const start = (program: string, name: string, args: readonly string[]) => {
    const log = openSync(join(folder, `${name}.log`), "a");
    const own = [`--ip=${MASTER}`, `--hostname=${MASTER}`, `--work_dir=${folder}/${name}`];
    spawn(program, [...own, ...args], { env: environment, stdio: ["ignore", log, log] });
  };
  // Agents refuse a host with both versions of cgroups, and need none here. Only the benchmark's own namespaces lose the mount.
  if (process.pid === 1) spawnSync("umount", ["--lazy", "/sys/fs/cgroup"]);
  start(master, "master", []);
  for (let agent = 1; agent <= AGENTS; agent++) {
    start("mesos-agent", `agent${agent}`, [
      ...[
        `--master=${MASTER}:${MASTER_PORT}`,
        `--port=${MASTER_PORT + agent}`,
        "--resources=cpus:4;mem:6144",
      ],
      ...["--launcher=posix", "--isolation=posix/cpu,posix/mem", `--launcher_dir=${prefix}/libexec/mesos`],
      ...["--no-systemd_enable_support", "--no-switch_user", `--runtime_dir=${folder}/run${agent}`],
      `--executor_environment_variables=${JSON.stringify(environment)}`,
    ]);
  }
  const deadline = Date.now() + START_MS;
  while ((await state())?.slaves?.length !== AGENTS) {
    if (Date.now() > deadline)
      throw new Error(
        `the agents do not register: ${readFileSync(join(folder, "agent1.log"), "utf8").slice(-2000)}`,
      );
    await sleep(200);
  }
  return {
    environment,
    programOf: (name) => ({ command: { value: `echo $$ >${folder}/${name}.pid; exec sleep infinity` } }),
    async running() {
      const tasks = ((await state())?.frameworks ?? []).flatMap(({ id, tasks = [] }) =>
        tasks.filter((task) => task.state === "TASK_RUNNING").map(({ name }) => [name, id] as const),
      );
      return new Map(tasks);
    },
    kill: (name) => void process.kill(Number(readFileSync(join(folder, `${name}.pid`), "utf8")), "SIGKILL"),
  };
}

function state(): Promise<MasterState | undefined> {
  return fetch(`http://${MASTER}:${MASTER_PORT}/state`)
    .then((response) => response.json() as Promise<MasterState>)
    .catch(() => undefined);
}
