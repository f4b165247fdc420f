import { APP_IMAGES, type AppImage, taskNameOf } from "../images/app-images";

/** `context.labVolumes` in the cdktf.json of the lab's copy of the project. */
export interface Declared {
  /** Another one updates both tasks. */
  readonly version: string;
  readonly useKeptData?: boolean;
}

/** Name of the task with PostgreSQL, and of its volume. */
export const DATABASE = "database";

/** The volumes that are disks, sorted. */
export const DISKS = [DATABASE, "lines"];

/** The image of the database. */
export const POSTGRES = APP_IMAGES.find((image) => taskNameOf(image) === "postgres") as AppImage;

/** Its port on the agent, at which the client reaches it. */
export const PORT = 31432;
