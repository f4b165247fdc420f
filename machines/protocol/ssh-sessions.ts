/** Conventions of the SSH sessions that commands and the scripts of a deploy open. */

/** First line that a command prints. The login shell may print something before it, such as a greeting in .bashrc. */
export const BEGIN_LINE = "cdktf-mesos: begin\n";

/** Time between two connections to a machine that limits their rate. */
export const SLOT_MS = 8_000;
