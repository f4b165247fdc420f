import { join } from "node:path";

/** The root folder of this clone. */
export const REPOSITORY = join(__dirname, "..");
