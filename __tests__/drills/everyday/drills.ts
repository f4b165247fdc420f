import { COPIES } from "./cp";
import { DEPLOYS } from "./deploys";
import type { EverydayDrill } from "./everyday-project";
import { EXEC_AND_RUN } from "./exec-and-run";
import { SCALE } from "./scale";
import { SERVICES } from "./services";
import { UPKEEP } from "./upkeep";
import { UPGRADE } from "./upgrade";

/** All drills of the part, in the order in which they are played. */
export const DRILLS: readonly EverydayDrill[] = [
  ...SERVICES,
  ...COPIES,
  ...EXEC_AND_RUN,
  ...DEPLOYS,
  ...SCALE,
  ...UPKEEP,
  ...UPGRADE,
];
