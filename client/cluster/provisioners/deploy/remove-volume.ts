import { posix } from "node:path";
import type { VolumeRemoval } from "../../../../lib/contracts/deploy-provisioners";
import { EXIT_CODES } from "../../../../machines/protocol/exit-codes";
import { type Machine, wasReplaced } from "../../ssh/machine";
import { removalCommand } from "../../volumes/removal-command";
import { connectOne } from "../connect";
import { machinesOf } from "../machines";
import { report } from "../report";

/** Fails if it cannot delete the data, except on AWS and on hosts that are gone. It also fails for a move that would lose data. */
export async function removeVolume(input: VolumeRemoval): Promise<void> {
  const { access, folder, isOnAws } = input;
  const volume = posix.basename(folder);
  const say = (text: string): void => report({ text });
  if (isOnAws) refuseMove(volume, input);
  // A host that is gone needs no key.
  const [{ address: host, isGone }] = machinesOf(access, { shares: false }).machines as [Machine];
  if (isGone) return say(`${host} does not come back, so the volume ${volume} stays as it is there`);
  const isSpared = input.fate === "delete" && input.kept.includes(volume);
  const next = input.successors?.find(({ name }) => name === volume);
  if (next !== undefined) say(`The data of the volume ${volume} is kept for the stack ${next.stack}.`);
  else if (isSpared)
    say(
      `The data of the volume ${volume} stays on ${host}, unless that server is deleted too. To delete it, run there: sudo rm -r ${folder}`,
    );
  const fate = isSpared ? "keep" : input.fate;

  const machine = await connectOne(access);
  const outcome = await machine.run(removalCommand({ ...input, fate }), { failsIfRefused: isOnAws });
  if (outcome.status === EXIT_CODES.takenVolume)
    return say(`The volume ${volume} on ${host} stays as it is, because another stack has taken it over.`);
  const isDone = outcome.status === 0 || wasReplaced(machine, outcome);
  if (!isDone && outcome.failure !== undefined) say(outcome.failure.message);
  if (isDone && fate === "delete") say(`The data of the volume ${volume} on ${host} is deleted.`);
  else if (!isDone && (fate !== "delete" || isOnAws))
    say(`${host} did not say whether the task of the volume ${volume} has ended.`);
  else if (!isDone)
    throw new Error(
      `The volume ${volume} on ${host} was not deleted. Run this again, or add the host to 'gone' if it does not come back.`,
    );
}

/** Terraform deletes a disk that leaves its stack, so the next stack gets the data only from the last snapshot. This check comes first. */
function refuseMove(volume: string, { fate, successors = [] }: VolumeRemoval): void {
  const next = successors.find(({ name }) => name === volume);
  if (next === undefined || (fate === "keep" && next.usesKeptData)) return;
  const fixes: Record<string, string> = {
    keep: "Set 'useKeptData' of the volume to true, and deploy again. Its tasks are then down until AWS has made a snapshot and a new disk.",
    discard:
      "It has 'deleteOnRemoval' here, so AWS would make no snapshot. Declare it here again without that, and deploy. " +
      "Then move it, with 'useKeptData'.",
    delete:
      "It is a folder, which cannot move. Declare it here again, give the new volume another name, " +
      "and copy the data with: npx cdktf-mesos move-data --with-edits",
  };
  throw new Error(
    `The stack ${next.stack} declares the volume ${volume} now, but would not get its data, so the volume was not removed here.\n` +
      `${fixes[fate]} For an empty volume, set 'startEmpty' instead.`,
  );
}
