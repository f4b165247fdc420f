import { readFileSync } from "node:fs";
import type { NodeResult } from "../../../simulation/lab/boot-result";
import type { LabMachine } from "../../../simulation/lab/machine";

/** The parts of a machine that show why it is not an agent. */
export type Examined = Pick<LabMachine, "address" | "running" | "consoleLog" | "run">;

/** Characters for the verdict, so that the journal fits into a report that is cut after 300. */
const VERDICT_LENGTH = 130;

const STATUS = ["/opt/cdktf-mesos/bin/node-status", "--json"];
const UNITS = ["cloud-final", "weave", "mesos-agent", "mesos-notices"].map((unit) => `--unit=${unit}`);
const JOURNAL = ["journalctl", "--quiet", "--output=cat", "--lines=10", ...UNITS];

/** One line on a machine that is not a registered agent: its verdict, and the end of its journal with the newest line first. */
export async function whyMissing(machine: Examined): Promise<string> {
  const { address } = machine;
  if (!machine.running) return `${address} is off: ${newestFirst(readFileSync(machine.consoleLog, "utf8"))}`;
  const [status, journal] = await Promise.all([machine.run(STATUS), machine.run(JOURNAL)]);
  const verdict = status.stdout === "" ? `no verdict, ${status.stderr.trim()}` : problems(status.stdout);
  return `${address}: ${verdict.slice(0, VERDICT_LENGTH)}; journal: ${newestFirst(journal.stdout)}`;
}

function problems(json: string): string {
  const { checks } = JSON.parse(json) as NodeResult;
  const bad = checks.filter(({ outcome }) => outcome !== "ok");
  // the last check of a healthy agent names its master
  return (bad.length > 0 ? bad : checks.slice(-1))
    .map(({ name, outcome, detail }) => `${name} ${outcome}: ${detail}`)
    .join(", ");
}

function newestFirst(log: string): string {
  return log.trim().split(/\r?\n/).slice(-10).reverse().join(" | ");
}
