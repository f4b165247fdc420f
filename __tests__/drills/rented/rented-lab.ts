import { installPackages } from "../../../simulation/lab/host";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { isOnPath } from "../../../client/terminal/find-program";
import { lab, type Machines } from "../harness";
import type { LabNeeds } from "../harness/lab";

/** A lab whose machines always boot Debian 13, like those that people rent. */
export function rentedLab(prepare?: LabNeeds["prepare"]): Machines<LabPlace> {
  return lab({
    prepare: async (options) => {
      installPackages(isOnPath("restic") ? [] : ["restic"], options.print);
      return { ...(await prepare?.(options)), system: "debian-13" };
    },
  });
}
