/** The state records where services keep their data, and which variables they have. A partial deploy checks and records only its own. */
import { RECORD_KEY, recordedServices, recordText } from "../../../lib/contracts/data-losses";
import { allResourcesOf, metadataOf, type Template } from "../../../client/stacks/template";
import type { Change } from "../summary/changes";

/** A copy of a stack whose records refuse nothing, or undefined if none of them would. */
export function withoutRefusals(whole: Template): Template | undefined {
  const metadata = metadataOf(whole);
  const refusing = (template: Template) =>
    allResourcesOf(template).filter(
      ({ address, args }) =>
        args.lifecycle && (isDataRecord(args.input) || metadata.get(address)?.variablesOf),
    );
  if (refusing(whole).length === 0) return undefined;
  const copy = structuredClone(whole);
  for (const { args } of refusing(copy)) Reflect.deleteProperty(args, "lifecycle");
  return copy;
}

/**
 * Keeps the entries of all other tasks in the record of data. `refuseLostData` takes the place of its condition.
 *
 * @param block that of any resource; it is changed if it is that record
 * @param names the tasks of its cluster that the deploy installs or removes
 */
export function limitDataRecord(
  block: Record<string, unknown>,
  { before }: Change,
  names: readonly string[],
): void {
  const { input } = block;
  if (!isDataRecord(input)) return;
  const merged = (list: "services" | "removed") => [
    ...recordedServices(input, list).filter(({ task }) => names.includes(task)),
    ...recordedServices(before?.input, list).filter(({ task }) => !names.includes(task)),
  ];
  block.input = { [RECORD_KEY]: recordText(merged("services"), merged("removed")) };
  delete block.lifecycle;
}

const isDataRecord = (input: unknown): boolean => recordedServices(input).length > 0;
