import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab } from "./index";
import type { LabMachine } from "./machine";

/** Commands for a running machine, by the file in which their output is kept. */
const QUESTIONS: Readonly<Record<string, readonly string[]>> = {
  "journal.log": ["journalctl", "--no-pager"],
  "failed-units.log": ["systemctl", "--no-pager", "--failed"],
  "cloud-init-status.log": ["cloud-init", "status", "--long"],
  "cloud-init-output.log": ["cat", "/var/log/cloud-init-output.log"],
  "cloud-init.log": ["cat", "/var/log/cloud-init.log"],
  "verdict.json": ["cat", "/var/lib/cdktf-mesos/verdict.json"],
};

/** Saves a machine's console output and, if it runs, its logs. */
export async function storeLogs(machine: LabMachine, folder: string): Promise<void> {
  fs.mkdirSync(folder, { recursive: true });
  fs.copyFileSync(machine.consoleLog, path.join(folder, "console.log"));
  if (!machine.running) return;
  for (const [file, question] of Object.entries(QUESTIONS)) {
    const { stdout, stderr } = await machine.run(question);
    fs.writeFileSync(path.join(folder, file), stdout + stderr);
  }
}

/** Replaces the contents of a folder with the logs of all machines. */
export async function storeAllLogs(lab: Lab, logs: string): Promise<void> {
  fs.rmSync(logs, { recursive: true, force: true });
  for (const { id, name } of lab.machines()) {
    const machine = lab.machine(id);
    if (machine !== undefined) await storeLogs(machine, path.join(logs, name));
  }
}
