/**
 * Writes a task's limits to its control groups. With version 2, Mesos sets the limit and the reservation of memory in the container's
 * group. The task sees only the group `leaf` below that, so it cannot raise them. Java and Node size themselves by the inner copies.
 */
import * as fs from "node:fs";
import { totalmem } from "node:os";
import type { ContainerSpec } from "../../../../lib/contracts/container-spec";
import { isReachable } from "../../../runtime/system/node-disk";
import { cpuQuota, growth, type Kernel, processLimit } from "../limits";
import { leaveRunning, outputOf, problemOf } from "./programs";

/** @returns the file `memory.events` of the task, if it has one */
export function limitGroup(leaf: string, spec: ContainerSpec): string | undefined {
  const has = (file: string) => isReachable(`${leaf}/${file}`);
  const read = (file: string) =>
    Number(fs.readFileSync(`${leaf}/${file}`, "utf8").replace("max", "Infinity"));
  const write = (file: string, value: string | number) =>
    fs.writeFileSync(`${leaf}/${file}`, `${value === Infinity ? "max" : value}\n`);

  if (has("memory.max")) {
    const [reserved, limit] = [has("../memory.low") ? read("../memory.low") : 0, read("../memory.max")];
    const all = has("../../memory.max") ? read("../../memory.max") : Infinity;
    const growing = growth(reserved, limit, all < Infinity ? all : totalmem());
    if (growing) {
      write("../memory.oom.group", 1);
      // The task inherits the score of the script that has started this program.
      for (const pid of [process.ppid, process.pid])
        fs.writeFileSync(`/proc/${pid}/oom_score_adj`, `${growing.score}`);
      leaveRunning("follow-usage", [leaf, reserved, growing.score]);
    }
    write("memory.max", growing?.limit ?? limit);
  }
  if (spec.processLimit !== undefined && has("../pids.max")) {
    const others = read("../pids.current") - fs.readdirSync("/proc/self/task").length;
    write("../pids.max", processLimit(spec.processLimit, others, read("../pids.max")));
  }
  if (spec.cpuLimit !== undefined && has("../cpu.max"))
    for (const file of ["../cpu.max", "cpu.max"].filter(has)) write(file, cpuQuota(spec.cpuLimit));
  return has("memory.max") ? `${leaf}/memory.events` : undefined;
}

export const KERNEL: Kernel = {
  mostOpenFiles: () => Number(fs.readFileSync("/proc/sys/fs/nr_open", "utf8")),
  refusal(name, hard) {
    // It limits itself, since no other program may be able to start under the limit.
    const tryLimit = (value: number | string) =>
      problemOf("sh", "-c", 'exec prlimit --pid $$ "$0"', `--${name}=${value}`);
    const problem = tryLimit(hard);
    if (!problem) return undefined;
    const most =
      name === "nofile" && !tryLimit(this.mostOpenFiles())
        ? `${this.mostOpenFiles()}`
        : outputOf("prlimit", `--${name}`, "--raw", "--noheadings", "--output", "HARD").trim();
    return { most, reason: problem.split(": ").pop() ?? "" };
  },
};
