import { posix } from "node:path";
import type { VolumeRelease } from "../../../../lib/contracts/deploy-steps";
import { shellWord } from "../../../../lib/contracts/shell-word";
import { type Machine, wasReplaced } from "../../ssh/machine";
import { connectOne } from "../connect";
import { machinesOf } from "../machines";
import { report } from "../report";

/** The agent's answer if another resource has the volume now. */
const TAKEN = "taken";

/** Fails if it cannot delete the data, except on AWS and on hosts that are gone. */
export async function releaseVolume(input: VolumeRelease): Promise<void> {
  const { access, root, resource, folder, owner, isOnAws } = input;
  const volume = posix.basename(folder);
  const say = (text: string): void => report({ text });
  // A host that is gone needs no key.
  const [{ address: host, isGone }] = machinesOf(access, { shares: false }).machines as [Machine];
  if (isGone) return say(`${host} does not come back, so the volume ${volume} stays as it is there`);
  const isSpared = input.fate === "delete" && input.kept.includes(volume);
  if (isSpared)
    say(`The data of the volume ${volume} is kept on ${host}. To delete it, run there: sudo rm -r ${folder}`);
  const fate = isSpared ? "keep" : input.fate;

  const machine = await connectOne(access);
  const words = [`${root}/bin/volumes`, "release", resource, folder, fate, ...(owner ? [owner] : [])];
  const outcome = await machine.run(`sudo ${words.map(shellWord).join(" ")}`, { failsIfRefused: isOnAws });
  const isDone = outcome.status === 0 || wasReplaced(machine, outcome);
  if (!isDone && outcome.failure !== undefined) say(outcome.failure.message);
  if (outcome.stdout.trimEnd().endsWith(TAKEN))
    say(`The volume ${volume} on ${host} stays as it is, because another stack has taken it over.`);
  else if (isDone && fate === "delete") say(`The data of the volume ${volume} on ${host} is deleted.`);
  else if (!isDone && (fate !== "delete" || isOnAws))
    say(`${host} did not say whether the task of the volume ${volume} has ended.`);
  else if (!isDone)
    throw new Error(
      `The volume ${volume} on ${host} was not deleted. Run this again, or add the host to 'gone' if it does not come back.`,
    );
}
