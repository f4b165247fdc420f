import { readKey } from "../../../lib/app/settings/read-settings";
import type { Lab } from "../../../simulation/lab";
import type { StandInArtifacts } from "../../../simulation/lab/stand-in-artifacts";
import { planMachines } from "../refusals/planned-machines";
import { RefusedMachine } from "../refusals/refused-machine";

/** Second number of a VPC's range that no other machines of a lab use. */
const RANGE = 90;

/** Every host from which a machine could install anything. */
export const PACKAGE_HOSTS = ["packages.lab.internal", "artifacts.lab.internal"];

/**
 * Boots a master, and makes an image with all programs of it, as Packer does.
 *
 * @param disk new folder for the image
 * @throws Error with the script's output, when it fails
 */
export async function makeMachineImage(lab: Lab, { routes }: StandInArtifacts, disk: string): Promise<void> {
  const artifacts = readKey("artifacts", routes);
  const master = planMachines(RANGE, [{ artifacts }]).find(({ role }) => role === "master");
  if (master === undefined) throw new Error("a cluster must have a master");
  const machine = await RefusedMachine.boot(lab, master);
  const { code, stderr } = await machine.makeImage(disk);
  if (code !== 0) throw machine.complaint("it must become an image", stderr);
  await machine.remove();
}
