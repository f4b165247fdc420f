/** Reasons why a port of a Compose file stays closed. The command `new` warns if its route opens such a port. */

/** The file binds the port to loopback. */
export const ONLY_LOCALHOST = "the file publishes it only on localhost";

/** The file binds the port to one address of the host. */
export const ONE_ADDRESS = "the file publishes it on one address only";
