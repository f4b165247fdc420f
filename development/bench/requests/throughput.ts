import { execFile, execFileSync, spawn } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { LOG_FOLDER } from "../../../machines/protocol/request-log";
import { listFiles } from "../../../machines/agent/request-log/system/log-files";
import { openPipe } from "../../../machines/protocol/named-pipe";
import { haproxyConfiguration } from "../../../machines/agent/routes/haproxy-configuration";
import { routerPaths } from "../../../machines/agent/routes/paths";
import { median } from "../median";

/** The cost of the log. */
export interface Throughput {
  /** Requests for each second of processor time, as a share of those without the log. */
  readonly share: number;
  /** The processor time that each program adds, as a share of that without the log. */
  readonly parts: Readonly<Record<string, number>>;
  /** The share of the requests that are in the log. */
  readonly logged: number;
}

const ROUTER = join(__dirname, "../../../machines/scripts/router");
const [PAIRS, PLAIN_PORT, LOGGING_PORT, TASK_PORT] = [21, 81, 82, 3000];

const LEAST_REQUESTS = 1000;

/** A small answer, so that the log weighs much. */
const TASK = `frontend task
  mode http
  timeout client 1m
  bind :${TASK_PORT}
  http-request return status 200 content-type text/plain string ${"a".repeat(1024)}\n`;

/** For wrk: 5,000 paths, of which every tenth has a token. */
const PATHS = `local all, last = {}, 0
function init() for n = 1, 5000 do all[n] = wrk.format("GET", n % 10 == 0 and "/reset/9f86d081884c7d65" .. n or "/articles/" .. n .. "/comments") end end
function request() last = last % #all + 1; return all[last] end\n`;

/** The processor time of a process and its threads, in nanoseconds. */
function timeOf(pid: number | undefined): number {
  const threads = readdirSync(`/proc/${pid}/task`);
  return threads.reduce(
    (sum, id) => sum + parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, "utf8"), 10),
    0,
  );
}

/** Returns the number of requests. On a busy machine, a short run would consist of handshakes, so it takes longer there. */
async function load(root: string, port: number): Promise<number> {
  let requests = 0;
  for (let seconds = 1; requests < LEAST_REQUESTS; seconds *= 2) {
    const options = ["-t1", "-c16", `-d${seconds}`, `-s${root}/paths.lua`, `https://127.0.0.1:${port}`];
    const { stdout } = await promisify(execFile)("wrk", options);
    requests += Number(/(\d+) requests in/.exec(stdout)?.[1]);
    if (seconds > 8 || stdout.includes("Non-2xx")) throw new Error(`the router must answer, got: ${stdout}`);
  }
  return requests;
}

/** Alternately loads a router with the log and one without. @param program the agent's bundle */
export async function measureThroughput(root: string, program: string): Promise<Throughput> {
  const { plain, logging, writer } = await start(root, program);
  let sent = 0;
  const costs = async (port: number, pids: readonly (number | undefined)[]): Promise<number[]> => {
    const before = pids.map(timeOf);
    const requests = await load(root, port);
    if (port === LOGGING_PORT) sent += requests;
    await sleep(200);
    return pids.map((pid, at) => (timeOf(pid) - (before[at] ?? 0)) / requests);
  };
  const pairs: number[][] = [];
  while (pairs.length < PAIRS) {
    const [baseline = 0] = await costs(PLAIN_PORT, [plain]);
    pairs.push((await costs(LOGGING_PORT, [logging, writer])).map((cost) => cost / baseline));
  }
  const part = (at: number): number => median(pairs.map((pair) => pair[at] ?? 0));
  const lines = listFiles(root + LOG_FOLDER).map(
    ({ path }) => readFileSync(path, "latin1").split("\n").length - 1,
  );
  return {
    share: median(pairs.map((pair) => 1 / pair.reduce((sum, cost) => sum + cost))),
    parts: { HAProxy: part(0) - 1, "the agent's program": part(1) },
    // wrk does not count the requests that are open at its end.
    logged: Math.min(1, lines.reduce((sum, count) => sum + count, 0) / sent),
  };
}

async function start(root: string, program: string): Promise<Record<string, number | undefined>> {
  const paths = routerPaths(root);
  const write = (file: string, text: string): string => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    return file;
  };
  const haproxy = (name: string, text: string) =>
    spawn("haproxy", ["-f", write(`${root}/${name}.cfg`, text)], {
      stdio: [openPipe(paths.logPipe), "ignore", "ignore"],
    }).pid;
  const router = (port: number) => {
    const route = { task: "web", copies: 1, path: "", port: TASK_PORT, certificate: "none" } as const;
    const own = { ...paths, private: dirname(write(`${root}/${port}/empty`, "")) };
    const around = { id: "id", paths: own, trustedProxies: [], thumbprint: "", certified: new Set<string>() };
    const text = haproxyConfiguration([route], { ...around, requestLog: port === LOGGING_PORT });
    return haproxy(String(port), text.replace(/bind :80\s+bind :443/, `bind :${port}`));
  };
  chmodSync(root, 0o755);
  mkdirSync(`${root}/run`);
  execFileSync("mount", ["-t", "tmpfs", "run", `${root}/run`]);
  const certificate =
    "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench -keyout - -out -";
  const pem = execFileSync("openssl", certificate.split(" "), { stdio: "pipe" }).toString();
  write(paths.certificateList, `${write(`${root}/certificate.pem`, pem)}\n`);
  cpSync(ROUTER, dirname(dirname(paths.lua)), { recursive: true });
  write(paths.lua, readFileSync(paths.lua, "utf8").replace("/run/mesos-router", paths.run));
  write(paths.settings, "{}");
  write(paths.secret, "secret");
  write(paths.replicas, `web 10.0.0.2 ${TASK_PORT} web-1\n`);
  write(paths.state, "1 id\n");
  write(`${root}/paths.lua`, PATHS);
  const options =
    readFileSync(`${ROUTER}/systemd/mesos-router-follow.service`, "utf8").match(/(?<= )--[\w=-]+/g) ?? [];
  const env = { PATH: process.env.PATH, CDKTF_MESOS_SYSTEM_FOLDER: root };
  const writer = spawn(process.execPath, [...options, program, "routes"], { env, stdio: "ignore" }).pid;
  haproxy("task", TASK);
  const pids = { writer, plain: router(PLAIN_PORT), logging: router(LOGGING_PORT) };
  await sleep(5000);
  return pids;
}
