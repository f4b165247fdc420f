/** Matches the folders that are saved from containers with the places that the program has for them, which may change between two runs. */
import { VOLUME_TAG } from "../../lib/contracts/aws-tags";
import { type Block, resourcesOf } from "../../client/stacks/template";
import { liesIn } from "../../lib/contracts/upload-format";
import type { Copy } from "./container-data";
import { archivePath, type Facts, type OldCluster } from "./facts";
import { filledEntry, isFilled, taskEntry } from "./journal";
import type { DeclaredTask } from "./program";

/** The saved folders that are in no volume yet. */
export interface SavedData {
  readonly copies: readonly Copy[];
  /** Those whose agent is gone. */
  readonly lost: readonly Copy[];
  readonly refusals: readonly string[];
}

/** Free space that the copies must leave on a disk. */
const SPARE_KIB = 256 * 1024;

/** All folders that are saved, without their places. */
export function savedFolders({ containers }: Facts): Copy[] {
  return containers.flatMap((container) =>
    Object.keys(container.folders).map((path) => ({ container, path })),
  );
}

/** @param wanted the copies that the program needs */
export function savedData(
  cluster: OldCluster,
  declared: readonly DeclaredTask[],
  wanted: readonly Copy[],
): SavedData {
  const { facts, journal, agents } = cluster;
  const left = savedFolders(facts)
    .map(
      (saved) =>
        wanted.find(({ container, path }) => container === saved.container && path === saved.path) ?? saved,
    )
    .filter((copy) => {
      const isSettled = copy.to === undefined || journal.includes(taskEntry("deployed", copy.container));
      return !(isSettled ? isFilled(journal, copy) : journal.includes(filledEntry(copy)));
    });
  const lost = left.filter(({ container: { host = "" } }) => agents !== undefined && !agents.includes(host));
  const copies = left.filter((copy) => !lost.includes(copy));
  return {
    copies,
    lost,
    refusals: [
      ...lost.flatMap((copy) => (copy.to === undefined ? [] : lostText(copy))),
      ...copies.flatMap((copy) => misplaced(copy, wanted, declared)),
      ...sharedFolders(copies),
      ...(journal.length === 0 ? lackOfSpace(facts, copies) : []),
      ...smallDisks(cluster, copies),
    ],
  };
}

function lostText({ container, path }: Copy): string {
  return (
    `the copy of ${path} of ${container.name} was on ${container.host}, which is no agent any more. To go on without that data, ` +
    `run on any agent: sudo install -D /dev/null ${archivePath({ container, path })}`
  );
}

/** A refusal if a task would mount a folder above or below the one that was saved. */
function misplaced(
  { container, path, to }: Copy,
  wanted: readonly Copy[],
  declared: readonly DeclaredTask[],
): string[] {
  const consent = `${container.name}:${path}`;
  const other = wanted.find(
    (one) => one.container === container && (liesIn(one.path, path) || liesIn(path, one.path)),
  );
  if (to !== undefined || other?.to === undefined || other.path in container.folders) return [];
  if (declared.some(({ data }) => data?.abandoned?.includes(consent))) return [];
  return [
    `${container.name} would start without its data, which was saved from ${path}, and not from ${other.path}; ` +
      `mount its volume at ${path}, or add "${consent}" to its 'abandonedData'`,
  ];
}

/** A refusal for each copy that would replace an earlier one of its container. */
function sharedFolders(copies: readonly Copy[]): string[] {
  return copies.flatMap(({ container, path, to }, index) => {
    const other = copies
      .slice(0, index)
      .find(
        (one) =>
          one.container === container && one.to?.volume === to?.volume && one.to?.folder === to?.folder,
      );
    if (to === undefined || other === undefined) return [];
    return (
      `${container.name} has data in ${other.path} and in ${path}, and both would move into the same folder of the volume ${to.volume}; ` +
      "give each mount its own 'subPath', or add one of them only after the migration"
    );
  });
}

function lackOfSpace({ agents }: Facts, copies: readonly Copy[]): string[] {
  return agents.flatMap(({ host, freeKiB = Infinity }) => {
    const own = copies.filter(({ container }) => container.host === host);
    const needed = sizeOf(own) + SPARE_KIB;
    if (own.length === 0 || needed <= freeKiB) return [];
    const [neededMiB, freeMiB] = [needed, freeKiB].map((kib) => Math.ceil(kib / 1024));
    return `the copies need ${neededMiB} MiB on ${host}, which has ${freeMiB} MiB free; delete files there, or grow its disk`;
  });
}

function smallDisks({ stacks }: OldCluster, copies: readonly Copy[]): string[] {
  return stacks
    .flatMap(({ template }) => resourcesOf(template, "aws_ebs_volume"))
    .flatMap(({ args: { tags, size } }) => {
      const volume = (tags as Block | undefined)?.[VOLUME_TAG];
      const neededGiB = sizeOf(copies.filter(({ to }) => to !== undefined && to.volume === volume)) / 2 ** 20;
      if (typeof size !== "number" || neededGiB <= size) return [];
      return `the volume ${String(volume)} has ${size} GiB, and its data needs ${Math.ceil(neededGiB)} GiB; use a volume with a greater 'sizeGiB'`;
    });
}

/** In KiB. */
export function sizeOf(copies: readonly Copy[]): number {
  return copies.reduce((sum, { container, path }) => sum + (container.folders[path] ?? 0), 0);
}
