/** The state records where services keep their data, which variables they have, and who reaches them. A partial deploy checks and records only its own. */
import { recordedPolicy } from "../../../lib/contracts/copy-policy";
import { RECORD_KEY, recordedServices, recordText } from "../../../lib/contracts/data-losses";
import {
  type Block,
  changeProvisioners,
  allResourcesOf,
  metadataOf,
  type Template,
} from "../../../client/stacks/template";
import type { Change } from "../summary/changes";
import { exposureIn } from "../summary/exposure";
import type { Job } from "../summary/tasks";
import { sha256 } from "../../../lib/contracts/hash";

/** A copy of a stack whose records of variables refuse nothing, or undefined if none of them would. */
export function withoutRefusals(whole: Template): Template | undefined {
  const metadata = metadataOf(whole);
  const refusing = (template: Template) =>
    allResourcesOf(template).filter(
      ({ address, args }) => args.lifecycle && metadata.get(address)?.variablesOf,
    );
  if (refusing(whole).length === 0) return undefined;
  const copy = structuredClone(whole);
  for (const { args } of refusing(copy)) Reflect.deleteProperty(args, "lifecycle");
  return copy;
}

/**
 * Keeps the entries of all other tasks in the record of data, and the policy on copies.
 *
 * @param block that of any resource; it is changed if it is that record
 * @param names the tasks of its cluster that the deploy installs or removes
 * @param manifest the block of the resource that gives the record to the masters
 */
export function limitDataRecord(
  block: Record<string, unknown>,
  { before }: Change,
  names: readonly string[],
  manifest: Record<string, unknown> = {},
): void {
  const declared = recordedServices(block.input);
  if (declared.length === 0) return;
  const services = [
    ...declared.filter(({ task }) => names.includes(task)),
    ...recordedServices(before?.input).filter(({ task }) => !names.includes(task)),
  ];
  const text = recordText(services, recordedPolicy(before?.input));
  block.input = { ...(block.input as Block), [RECORD_KEY]: text };
  manifest.triggers_replace = { ...(manifest.triggers_replace as Block), hash: sha256(text) };
  changeProvisioners(manifest, ["check-manifest"], () => ({ only: names }));
}

/** Keeps the entries of all other tasks in the record of exposure, so that a later plan still shows their changes. */
export function limitExposure(
  block: Record<string, unknown>,
  { before, cluster }: Change,
  included: readonly Job[],
): void {
  const isOwn = ([key]: [string, unknown]) =>
    included.some(({ name, resource }) => resource.cluster === cluster && key.startsWith(`${name}: `));
  const declared = exposureIn(block) ?? {};
  block.triggers_replace = Object.fromEntries([
    ...Object.entries(exposureIn(before) ?? declared).filter((entry) => !isOwn(entry)),
    ...Object.entries(declared).filter(isOwn),
  ]);
}
