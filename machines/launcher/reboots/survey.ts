/** Queries to the other machines. */
import { MESOS_AGENT_PORT, MESOS_MASTER_PORT } from "../../../lib/contracts/ports";
import { parseJson } from "../../runtime/model/definition";
import type { MasterState } from "../../runtime/model/mesos-json";
import type { FirstMaster } from "./first-master";
import { readMasters } from "./records";
import type { Boot } from "./lock-rules";

/** So many machines are asked at once, which keeps a large cluster below the limit of open files. */
const AT_ONCE = 50;

/** The first line of the file that `follow-reboots` publishes on each machine. */
const REPORT = /^(needs|fine) ([0-9.]+) ([0-9a-f-]+) ([\w.-]+)\n/;

export interface Report extends Boot {
  readonly needsReboot: boolean;
}

/** `/state` of the leading master. The others only redirect. */
export async function queryLeader(host: FirstMaster): Promise<MasterState | undefined> {
  for (const master of readMasters(host)) {
    const state = parseJson<MasterState>(await host.mesos.read(`${master}:${MESOS_MASTER_PORT}`, "/state"));
    if (state?.leader !== undefined) return state;
  }
  return undefined;
}

/** The reports of those machines that answer, in the given order. */
export async function queryMachines(host: FirstMaster, addresses: readonly string[]): Promise<Report[]> {
  const masters = readMasters(host);
  const query = async (address: string): Promise<Report[]> => {
    const [port, role] = masters.includes(address)
      ? [MESOS_MASTER_PORT, "master"]
      : [MESOS_AGENT_PORT, "slave"];
    const text = await host.mesos.read(`${address}:${port}`, `/files/download?path=/${role}/log`);
    const [, need, sender, boot = "", name = ""] = REPORT.exec(text ?? "") ?? [];
    return sender === address ? [{ address, boot, name, needsReboot: need === "needs" }] : [];
  };
  const reports: Report[][] = [];
  for (let first = 0; first < addresses.length; first += AT_ONCE)
    reports.push(...(await Promise.all(addresses.slice(first, first + AT_ONCE).map(query))));
  return reports.flat();
}
