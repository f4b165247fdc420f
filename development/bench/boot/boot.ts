import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeMachineImage } from "../../../__tests__/drills/changes/machine-image";
import type { Findings } from "../goal";
import { bootTables, bootGoals, timeline } from "./boot-report";
import { bootOnce } from "./boot-run";
import { floorOnce } from "./floor";
import { measureInLab } from "./measure-in-lab";
import { waterfall } from "./waterfall";
import { REPOSITORY } from "../../repository";

const PICTURE = "boot.svg";

/** Measures the time from nothing to an open shop, on machines that boot, beside plain machines that only install packages. */
export async function measureBoot(): Promise<Findings> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "boot-"));
  const disk = join(directory.path, "image");
  const floorSeconds = await floorOnce(join(directory.path, "1"));
  const ours = await bootOnce(REPOSITORY);
  await measureInLab(join(directory.path, "2"), ({ lab, standIns }) => makeMachineImage(lab, standIns, disk));
  const prepared = await bootOnce(REPOSITORY, { disk, addresses: ours.addresses });
  const results = { floorSeconds, ours, prepared };
  return {
    text: `![what each machine does, and when](${PICTURE})`,
    details: bootTables(results),
    goals: bootGoals(results),
    pictures: { [PICTURE]: waterfall(timeline(results.ours)) },
  };
}
