import { howToDeploy, type KeptProject, sshCommand } from "../project/keep-instructions";
import { nameInCluster } from "../project/machine-names";
import { textTable } from "../../client/terminal/text";
import type { RehearsedProject } from "./rehearsed-project";

/** Instructions for working with a rehearsal that stays up, with commands to copy. */
export function howToReach(
  project: RehearsedProject,
  stacks: readonly string[],
  kept: KeptProject,
): readonly string[] {
  return [
    ...howToDeploy(project, stacks, kept),
    "",
    "The machines:",
    "",
    ...textTable(["machine", "shell"], machines(project)).map((line) => `  ${line}`),
    "",
    "On a master, for all services and for one:",
    "",
    "  sudo /opt/cdktf-mesos/launcher/bin/status",
    "  sudo systemctl status mesos-launcher",
    "  sudo journalctl -u mesos-launcher | grep NAME",
    "  sudo cat /run/cdktf-mesos/records/TASK.json",
    "",
  ];
}

function machines({ account, project }: RehearsedProject): (readonly string[])[] {
  return [...account.machines(), ...account.existingMachines()].map((machine) => [
    nameInCluster(project, machine).name,
    machine.addresses[0] === undefined ? "(no public address)" : sshCommand(account, machine.addresses[0]),
  ]);
}
