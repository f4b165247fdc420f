import { mkdirSync } from "node:fs";
import { inLab } from "../../../tools/simulation/lab/run-lab";
import { makeMachineImage } from "../../drills/changes/machine-image";

/**
 * Makes a machine image with all programs, as Packer does.
 *
 * @param directory folder for the lab
 * @param disk new folder for the image
 */
export async function preparedDisk(directory: string, disk: string): Promise<void> {
  mkdirSync(directory, { recursive: true });
  const say = (line: string) => void process.stderr.write(`${line}\n`);
  const succeeded = await inLab({ source: directory, print: say }, async ({ lab, standIns }) => {
    await makeMachineImage(lab, standIns, disk).finally(() => lab.close());
    return true;
  });
  if (!succeeded) throw new Error("the lab was interrupted, or left something behind");
}
