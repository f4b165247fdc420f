import { POSTGRES } from "../volumes/declared";

/** The image of the database. */
export const LATEST_POSTGRES = { ...POSTGRES, image: "postgres:latest" };

/** Host name of the route. */
export const ROUTE = "notes.example.com";

/** Port of the web program. */
export const WEB_PORT = 3000;

/** The port that the task `host` has on its agent. */
export const HOST_PORT = 31080;

/** The memory up to which the task `host` may grow, which is more than it reserves. */
export const HOST_LIMIT_MIB = 512;

/** Memory of the task `small`. */
export const SMALL_MIB = 64;
