import { APP_IMAGES, type AppImage, taskNameOf } from "../images/app-images";

/** `context.labVolumes` in the cdktf.json of the lab's copy of the project. */
export interface Declared {
  /** Change this to update both tasks. */
  readonly version: string;
  readonly useKeptData?: boolean;
  /** Repository of restic, in which the database and the folder are backed up every minute. */
  readonly repository?: string;
}

/** Number of scheduled backups that are kept of each volume. */
export const KEEP = 3;

/** Name of the variable of Terraform with the password of the repository. */
export const PASSWORD_VARIABLE = "backup_password";

/** That password. */
export const PASSWORD = "password-of-the-lab";

/** Name of the task with PostgreSQL, and of its volume. */
export const DATABASE = "database";

/** The volumes that are disks, sorted. */
export const DISKS = [DATABASE, "lines"];

/** The image of the database. */
export const POSTGRES = APP_IMAGES.find((image) => taskNameOf(image) === "postgres") as AppImage;

/** Its port on the agent, at which the client reaches it. */
export const PORT = 31432;
