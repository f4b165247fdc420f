import type { Lab, LabMachine } from "../../../tools/simulation/lab";
import type { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import { type LabCluster, mustSucceed } from "../lab-cluster";

/** A unit whose task is gone, failed as updates of the first release left them. */
const LEAVE_FAILED_UNIT = `
unit=mesos-task@payment-1-20260101000000.service
printf '[Service]\\nExecStart=/bin/false\\n' >"/run/systemd/system/$unit"
systemctl daemon-reload
systemctl start "$unit"
until systemctl is-failed --quiet "$unit"; do sleep 0.2; done
rm "/run/systemd/system/$unit"
systemctl daemon-reload`;

/** Leaves a failed unit on the master, which `cluster.untilHealthy` complains of until it is cleared. */
export async function leaveFailedUnit({ masters }: LabCluster): Promise<void> {
  await mustSucceed(masters[0] as LabMachine, "timeout", "60", "/bin/bash", "-c", LEAVE_FAILED_UNIT);
}

/** Replaces all machines of a role with Terraform itself, as docs/upgrade.md describes. */
export async function replaceAll(
  project: SimulatedProject<Lab>,
  role: "Master" | "Agent",
  env: Readonly<Record<string, string>>,
): Promise<void> {
  const listed = await project.terraform("mesos", ["state", "list"], { env });
  const addresses = listed.output.match(new RegExp(`^aws_instance\\S*${role}\\S*`, "gm")) ?? [];
  expect(addresses).not.toEqual([]);
  const replace = addresses.map((address) => `-replace=${address}`);
  const { code, output } = await project.terraform("mesos", ["apply", "-auto-approve", ...replace], { env });
  if (code !== 0) throw new Error(`terraform apply exited with ${code}:\n${output.slice(-4000)}`);
}
