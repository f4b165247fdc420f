/** Explains that ssh has refused the host key of a machine. */
import { spawnSync } from "node:child_process";
import { CHANGED_HOST_KEY } from "../../../lib/contracts/script-lines";
import { COMMAND } from "../../terminal/command-name";
import { warn } from "../../terminal/print";
import { shellWord } from "../../terminal/shell-word";
import { isClosed, socketIn } from "./sharing";

/** Arguments with which ssh only checks the host key. */
export const WITHOUT_LOGIN = [
  "-n",
  "-S",
  "none",
  "-o",
  "PreferredAuthentications=none",
  "-o",
  "ClearAllForwardings=yes",
];

/** ssh names the record, which may be the bastion's. */
const REFUSED = /ost key (?:is known )?for (\S+) (?:has changed )?and you have requested strict checking/;

/** Replaces ssh's warning, whose advice would leave a record that accepts no key. Other errors stay as they are. */
export function explainedRefusal(stderr: string): string {
  const record = REFUSED.exec(stderr)?.[1];
  if (record === undefined) return stderr;
  // Machines on AWS have the id of their instance, and bastions a port.
  const reinstalled = /^i-|:/.test(record) ? "" : `If you have reinstalled it, run npx ${COMMAND} recover. `;
  return (
    `Host key verification failed: ${record} ${CHANGED_HOST_KEY}. ${reinstalled}` +
    `To check the new key and accept it, run: npx ${COMMAND} accept-host-key ${shellWord(record)}`
  );
}

/**
 * Prints that explanation if it applies, or that a shared connection has broken, which ssh does not report. Call it when an ssh whose
 * errors went straight to the user has exited with 255.
 *
 * @param login the result of `sshArgs`
 */
export function explainFailedSsh(login: readonly string[]): void {
  const socket = socketIn(login);
  if (socket !== undefined) {
    if (!isClosed(socket)) return;
    warn("the connection to the machine was lost");
  }
  const args = [...WITHOUT_LOGIN, "-o", "ConnectTimeout=3", ...login];
  const { error, stderr } = spawnSync("ssh", args, { encoding: "utf8", timeout: 15_000 });
  if (!error && REFUSED.test(stderr)) warn(explainedRefusal(stderr));
}
