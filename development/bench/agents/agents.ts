import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { launcherFolder } from "../../../lib/mesos/workloads/deployment/launcher-folder";
import { isOnPath } from "../../../client/terminal/find-program";
import { checkOutRelease } from "../../package/extract-commit";
import type { Findings } from "../goal";
import { SIZE } from "../large-cluster";
import { SCRIPTS } from "../launcher/launchers";
import { inOwnNetwork } from "../own-network";
import { agentsReport } from "./agents-report";
import { CLUSTERS, type Figures, type Prices, type Requests, type Trial } from "./figures";
import { MESOS_DNS } from "./measured-agent";

/** The last release whose agents ran Bash loops and Mesos-DNS. */
const LOOPS_RELEASE = "77708a9c";
const PROGRAMS = ["haproxy", "nft", "conntrack", "dnsmasq", "systemd-socket-activate"];

/** Measures what it costs to keep agents up to date, with this version and with that release. The arguments are real programs. */
export async function measureAgents(mesosMaster?: string, mesosDns?: string): Promise<Findings> {
  if (process.getuid?.() !== 0) throw new Error("agents needs root; run: sudo npm run bench -- agents");
  const missing = PROGRAMS.find((program) => !isOnPath(program));
  if (missing !== undefined) throw new Error(`agents needs ${missing} on PATH; run: sudo .ci/install-tools`);
  const folder = mkdtempSync(join(tmpdir(), "bench-release-"));
  try {
    checkOutRelease(folder, LOOPS_RELEASE);
    execFileSync(process.execPath, ["launcher/bundle.js", SCRIPTS], { cwd: folder });
    const release = { isOurs: false, library: join(folder, "lib"), launcher: join(folder, SCRIPTS) };
    const clone = { isOurs: true, library: join(__dirname, "../../../lib"), launcher: launcherFolder() };
    // Side by side, so that a slow moment of the machine affects both alike.
    const both = <Kind extends keyof Figures>(kind: Kind, dns?: string) =>
      Promise.all([run(kind, { ...release, mesosDns: dns && resolve(dns) }), run(kind, clone)]);
    const [small, agent, leader] = [await both("small"), await both("agent", mesosDns), await both("leader")];
    const requests = [withDns(leader[0].requests), leader[1].requests] as const;
    const args = [JSON.stringify(requests), ...(mesosMaster === undefined ? [] : [resolve(mesosMaster)])];
    return agentsReport({
      release: LOOPS_RELEASE,
      hasMesos: mesosMaster !== undefined,
      hasMesosDns: mesosDns !== undefined,
      earlier: { small: small[0], agent: agent[0], leader: { ...leader[0], requests: requests[0] } },
      ours: { small: small[1], agent: agent[1], leader: leader[1] },
      prices: await inOwnNetwork<Prices>(join(__dirname, "price-requests.ts"), args),
    });
  } finally {
    process.stderr.write("\n");
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Adds the requests of each agent's Mesos-DNS, which follow from its settings. */
function withDns(requests: readonly Requests[]): Requests[] {
  const state = requests.find(({ path }) => path === "/state") as Requests;
  return [
    ...requests,
    { ...state, isOfAgents: true, isReusing: true, perSec: SIZE / MESOS_DNS.refreshSeconds },
  ];
}

async function run<Kind extends keyof Figures>(
  kind: Kind,
  version: Pick<Trial, "isOurs" | "library" | "launcher" | "mesosDns">,
): Promise<Figures[Kind]> {
  const mounts = spawnSync("findmnt", ["--noheadings", "--types", "cgroup2", "--output", "TARGET"], {
    encoding: "utf8",
  });
  if (mounts.status !== 0) throw new Error("agents needs control groups of version 2");
  const group = mkdtempSync(`${mounts.stdout.split("\n")[0]}/cdktf-mesos-bench-`);
  const trial: Trial = { ...version, ...CLUSTERS[kind], kind, group };
  try {
    return await inOwnNetwork<Figures[Kind]>(join(__dirname, "measure.ts"), [JSON.stringify(trial)]);
  } finally {
    spawnSync("find", [group, "-type", "d", "-delete"]);
    process.stderr.write(".");
  }
}
