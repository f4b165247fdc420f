import type { LabMachine } from "../../simulation/lab";
import { runScript } from "./lab-cluster";

/** The parts of `weave report` that drills read. */
export interface WeaveReport {
  readonly Router: { readonly Name: string };
  readonly IPAM: {
    readonly Entries: readonly { readonly Token: string; readonly Size: number; readonly Peer: string }[];
  };
}

/** Asks the Weave router of a machine for its report. */
export async function weaveReport(machine: LabMachine): Promise<WeaveReport> {
  const ask = 'curl --fail --silent --header "Accept: application/json" http://127.0.0.1:6784/report';
  return JSON.parse(await runScript(machine, ask)) as WeaveReport;
}
