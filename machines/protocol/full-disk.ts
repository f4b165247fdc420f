/** Node says `ENOSPC`, and other programs say the rest. Both also mean that no inode is left. */
const NO_SPACE = /\bENOSPC\b|no space left on device/i;

const ADVICE =
  "A disk is full, or has no inodes left. If it is on a machine of the cluster, npx cdktf-mesos status names it. " +
  "You can still stop the service that fills it: npx cdktf-mesos stop SERVICE. Then free some space, and try again";

/** Adds the cause and the fix to the message of a write that has failed on a full disk. */
export function withDiskAdvice(message: string): string {
  return NO_SPACE.test(message) && !message.includes(ADVICE) ? `${message}\n${ADVICE}` : message;
}
