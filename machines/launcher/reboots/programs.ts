/** The other programs that reboots need. They are a bundle of their own, so they use the launcher only by its commands. */
import type { ReplicaStatus } from "../../protocol/requests/status";
import { parseJson } from "../../runtime/model/definition";
import { installedRoot } from "../model/installed-root";
import type { FirstMaster } from "./first-master";
import { isAgent } from "./records";
import type { Boot } from "./lock-rules";

/** Runs a command of the launcher for a machine, if that is an agent and the cluster has tasks. False if it fails. */
export async function runForAgent(
  host: FirstMaster,
  command: "relieve-agent" | "reuse-agent",
  machine: Boot,
): Promise<boolean> {
  const root = installedRoot(host);
  if (root === undefined || !isAgent(host, machine)) return true;
  return new Promise((done) => {
    const ended = (code: number) => done(code === 0);
    host.processes.start(`${root}/bin/${command}`, [machine.address], {}, { line: host.log, ended });
  });
}

/** The replicas of all services; undefined if no master leads. */
export async function listReplicas(host: FirstMaster): Promise<ReplicaStatus[] | undefined> {
  const root = installedRoot(host);
  if (root === undefined) return [];
  const { code, stdout } = await host.processes.run(`${root}/bin/status`, ["--must-answer"]);
  return code === 0 ? parseJson(stdout) : undefined;
}

/** Runs `cluster-check`, which has the checks that a deploy also waits for. */
export async function checkCluster(
  { processes, paths }: FirstMaster,
  check: "masters" | "agents" | "mesh" | "zookeeper" | "gone",
  ...args: readonly (string | number | boolean)[]
): Promise<{ readonly hasPassed: boolean; readonly details: string }> {
  const { code, stdout, stderr } = await processes.run(paths.check, [check, ...args.map(String)]);
  return { hasPassed: code === 0, details: `${stdout}${stderr}`.trim() };
}

/**
 * The time of day in a zone, or on this machine, such as `21:59:30`. `date` uses the system's tzdata; Node's own copy can be years old.
 *
 * @returns undefined for a zone that this machine lacks: `date` would take UTC for it, which may be the middle of the day
 */
export async function timeOfDay(host: FirstMaster, zone: string | undefined): Promise<string | undefined> {
  if (zone !== undefined && zone !== "UTC" && !host.files.exists(`${host.paths.timeZones}/${zone}`))
    return undefined;
  const args = [`--date=@${Math.floor(host.clock.now())}`, "+%T"];
  const { code, stdout } = await host.processes.run("date", args, {
    environment: zone === undefined ? {} : { TZ: zone },
  });
  if (code !== 0) throw new Error(`date has exited with ${code}`);
  return stdout.trim();
}
