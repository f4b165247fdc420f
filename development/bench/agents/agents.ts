import { spawnSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join, resolve } from "node:path";
import { isOnPath } from "../../../client/terminal/find-program";
import type { Findings } from "../goal";
import { inOwnNetwork } from "../own-network";
import { agentsReport } from "./agents-report";
import { CLUSTERS, type Figures, type Prices, type Trial } from "./figures";

const PROGRAMS = ["haproxy", "nft", "conntrack", "dnsmasq", "systemd-socket-activate"];

/** Measures what it costs to keep agents up to date. The argument is the real program. */
export async function measureAgents(mesosMaster?: string): Promise<Findings> {
  if (process.getuid?.() !== 0) throw new Error("agents needs root; run: sudo npm run bench -- agents");
  const missing = PROGRAMS.find((program) => !isOnPath(program));
  if (missing !== undefined) throw new Error(`agents needs ${missing} on PATH; run: sudo .ci/install-tools`);
  const figures = { small: await run("small"), agent: await run("agent"), leader: await run("leader") };
  process.stderr.write("\n");
  const args = [
    JSON.stringify(figures.leader.requests),
    ...(mesosMaster === undefined ? [] : [resolve(mesosMaster)]),
  ];
  const prices = await inOwnNetwork<Prices>(join(__dirname, "price-requests.ts"), args);
  return agentsReport({ ...figures, prices, hasMesos: mesosMaster !== undefined });
}

async function run<Kind extends keyof Figures>(kind: Kind): Promise<Figures[Kind]> {
  const mounts = spawnSync("findmnt", ["--noheadings", "--types", "cgroup2", "--output", "TARGET"], {
    encoding: "utf8",
  });
  if (mounts.status !== 0) throw new Error("agents needs control groups of version 2");
  const group = mkdtempSync(`${mounts.stdout.split("\n")[0]}/cdktf-mesos-bench-`);
  const trial: Trial = { ...CLUSTERS[kind], kind, group };
  try {
    return await inOwnNetwork<Figures[Kind]>(join(__dirname, "measure.ts"), [JSON.stringify(trial)]);
  } finally {
    spawnSync("find", [group, "-type", "d", "-delete"]);
    process.stderr.write(".");
  }
}
