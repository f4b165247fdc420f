import { DEPLOYS } from "./deploys";
import type { EverydayDrill } from "./everyday-project";
import { SCALE } from "./scale";
import { SERVICES } from "./services";
import { UPKEEP } from "./upkeep";

/** All drills of the part, in the order in which they are played. */
export const DRILLS: readonly EverydayDrill[] = [...SERVICES, ...DEPLOYS, ...SCALE, ...UPKEEP];
