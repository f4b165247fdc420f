import { Footprint, leftBehind } from "../aws/account/leftovers";
import { withMemoryGroup } from "./control-groups";
import * as fs from "node:fs";
import { groupOf } from "./control-group-name";
import { loopDevicesIn } from "./loop-disks";

/** Leftovers of a lab, as the kernel reports them. Its network and mounts end with its last process. */
export function labLeftovers(footprint: Footprint): string[] {
  const groups = withMemoryGroup(groupOf(footprint.directory)).filter((group) => fs.existsSync(group));
  const devices = loopDevicesIn(footprint.directory).map((device) => `loop device ${device}`);
  return [...leftBehind(footprint), ...groups.map((group) => `control group ${group}`), ...devices];
}
