/** Explains that ssh has refused the host key of a machine. */
import { spawnSync } from "node:child_process";
import { COMMAND, warn } from "../../terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import { ownersOf, recordText } from "./records";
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

/** A host key that ssh has refused. */
export interface Refusal {
  readonly record: string;
  /** The other record that has the key which the machine has shown. */
  readonly owner?: string;
}

/** The refusal in the messages of ssh, if there is one. */
export function refusalIn(log: string): Refusal | undefined {
  const record = REFUSED.exec(log)?.[1];
  if (record === undefined) return undefined;
  const fingerprint = [...log.matchAll(/^(SHA256:[A-Za-z0-9+/]+)\.\r?$/gm)].at(-1)?.[1];
  return { record, owner: fingerprint && ownersOf({ fingerprint })[0] };
}

/** Names the machine, the likely cause and the fix. */
export function explainRefusal({ record, owner }: Refusal): string {
  const cause = owner
    ? `The key is that of ${owner}: if the two have exchanged their addresses, give each its own again.`
    : "It was replaced, or its keys were regenerated, or somebody is intercepting your connection.";
  return `${differs(record)}; nothing was sent to it.\n${cause}\n${howToAccept(record)}`;
}

/** Replaces ssh's warning, whose advice would leave a record that accepts no key. Other errors stay as they are. */
export function explainedRefusal(stderr: string): string {
  const record = REFUSED.exec(stderr)?.[1];
  if (record === undefined) return stderr;
  // Machines on AWS have the id of their instance, and bastions a port.
  const reinstalled = /^i-|:/.test(record) ? "" : `If you have reinstalled it, run npx ${COMMAND} recover. `;
  return `Host key verification failed: ${differs(record)}. ${reinstalled}${howToAccept(record)}`;
}

function differs(record: string): string {
  const isOfUser = recordText(record) === "" && recordText(`.known/${record}`) !== "";
  return `${record} has a different host key than the recorded one${isOfUser ? " in ~/.ssh/known_hosts" : ""}`;
}

function howToAccept(record: string): string {
  return `To check the new key and accept it, run: npx ${COMMAND} accept-host-key ${shellWord(record)}`;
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
