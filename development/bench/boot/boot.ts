import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeMachineImage } from "../../../__tests__/drills/changes/machine-image";
import { checkOutRelease } from "../../package/extract-commit";
import type { Findings } from "../goal";
import { bootTables, bootVerdicts, timeline } from "./boot-report";
import { bootOnce } from "./boot-run";
import { floorOnce } from "./floor";
import { measureInLab } from "./measure-in-lab";
import { waterfall } from "./waterfall";

const REPOSITORY = join(__dirname, "../../..");
const PICTURE = "boot.svg";

/** Measures the time from nothing to an open shop, on machines that boot: with the first release, and with this version. */
export async function measureBoot(): Promise<Findings> {
  const directory = mkdtempSync(join(tmpdir(), "boot-"));
  try {
    const release = join(directory, "1");
    mkdirSync(release);
    checkOutRelease(release);
    const disk = join(directory, "image");
    const floorSeconds = await floorOnce(join(directory, "2"));
    const released = await bootOnce(release);
    const ours = await bootOnce(REPOSITORY);
    await measureInLab(join(directory, "3"), ({ lab, standIns }) => makeMachineImage(lab, standIns, disk));
    const prepared = await bootOnce(REPOSITORY, { disk, addresses: ours.addresses });
    const results = { floorSeconds, released, ours, prepared };
    return {
      text: `${bootTables(results)}\n\n![what each machine does, and when](${PICTURE})`,
      verdicts: bootVerdicts(results),
      pictures: { [PICTURE]: waterfall(timeline(results.ours)) },
    };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
