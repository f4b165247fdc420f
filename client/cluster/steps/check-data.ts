/** Refuses a plain apply after which a task would lack its data, or could not read it. It reads the deployed record from the state, whatever the backend. */
import * as fs from "node:fs";
import * as path from "node:path";
import {
  dataLosses,
  knownServices,
  lossText,
  memoryFile,
  mountMoves,
  moveText,
  nameOf,
  RECORD_KEY,
  recordedServices,
  recordText,
} from "../../../lib/contracts/data-losses";
import { refuseVersions, versionChanges, versionWarnings } from "../../../lib/contracts/database-versions";
import { sha256 } from "../../../lib/contracts/hash";
import type { StepInputs } from "../../../lib/contracts/step-inputs";
import { pullState } from "./pull-state";
import { report } from "./report";
import { isOfCommand, mayBeDestroy, oncePerRun } from "./terraform-run";

type Input = StepInputs["check-data"];

/** With `id`, it also writes the file from which the state's memory of services is renewed. Our commands have checked their plan. */
export async function checkData(input: Input): Promise<void> {
  const { record, id } = input;
  if (id === undefined) {
    if (!isOfCommand() && !mayBeDestroy())
      await oncePerRun(`data-${record}`, async () => Boolean(check(input, await deployedData(input))));
    return;
  }
  const deployed = await deployedData(input);
  if (!isOfCommand()) for (const line of check(input, deployed)) report({ text: `WARNING: ${line}` });
  const file = memoryFile(record, id);
  fs.rmSync(path.dirname(file), { recursive: true, force: true });
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, recordText(deployed.known));
}

async function deployedData({ record, memory }: Input) {
  const attributesOf = await pullState();
  const input = attributesOf(record)?.input?.value;
  const known = knownServices(input, attributesOf(memory)?.triggers_replace?.value);
  return { services: recordedServices(input), known };
}

/** @returns the warnings */
function check(input: Input, { services, known }: Awaited<ReturnType<typeof deployedData>>): string[] {
  const declared = recordedServices(declaredInput(input));
  const [versions, losses] = [
    versionChanges(services, declared, known),
    dataLosses(services, declared, known),
  ];
  refuseVersions(versions);
  if (losses.length > 0) throw new Error(lossText(losses));
  const moves = mountMoves(services, declared).map((move) => `${nameOf(move.is)} ${moveText(move)}`);
  return [...versionWarnings(versions), ...moves];
}

/** The record of a large stack would not fit into the environment of a step. */
function declaredInput({ record, hash }: Input): unknown {
  const { resource } = JSON.parse(fs.readFileSync("cdk.tf.json", "utf8")) as {
    resource?: { terraform_data?: Record<string, { input?: Record<string, string> } | undefined> };
  };
  const input = resource?.terraform_data?.[record]?.input;
  if (sha256(input?.[RECORD_KEY] ?? "") === hash) return input;
  throw new Error("another synth has changed the stack since this plan was made; plan again, and apply that");
}
