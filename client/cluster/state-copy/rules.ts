/** Decides between the state in a folder and the masters' copy of it. The script `keep-state` has the formats. */
import { sha256 } from "../../../lib/contracts/hash";

/** One version of a state. */
export interface Version {
  readonly lineage: string;
  readonly serial: number;
  /** Hash of its content. Two folders can reach the same serial with different changes. */
  readonly digest: string;
}

/** The version on a master. Each upload has a higher revision, whatever its serial. */
export interface Copy extends Version {
  readonly revision: number;
}

/** An apply has begun with this state, and its result is not on the master. */
export interface Mark extends Omit<Version, "digest"> {
  readonly token: string;
  readonly who: string;
}

/** A master's copy of a stack's state, and the mark if that copy is outdated. */
export interface Stored {
  /** Only if it is whole. */
  readonly copy?: Copy & { readonly text: string };
  /** In place of a copy that cannot be read, with its version if that is still known. */
  readonly damaged?: { readonly was?: Copy };
  readonly mark?: Mark;
}

/** The copies and marks of all masters, combined. */
export interface Newest extends Omit<Stored, "mark"> {
  /** The highest of any copy, whole or not; 0 if there is none. */
  readonly revision: number;
  readonly marks: readonly Mark[];
}

/** A stack's local state, with the notes on how it relates to the copy. */
export interface Local {
  /** `isStub`: it records no work on any machine, as after a first deploy that was refused. */
  readonly state?: Version & { readonly isStub: boolean };
  /** The copy that this folder has last fetched or uploaded. */
  readonly synced?: Pick<Copy, "revision" | "digest">;
  /** Tokens of the marks that it has set since. */
  readonly tokens: readonly string[];
  /** The serial before a plain apply that was refused, and so has changed only the state. */
  readonly refusedAt?: number;
}

/** The lineage in the mark of a stack that has no state yet. */
export const NO_LINEAGE = "-";

/** The record of a job's definition. It runs nothing and waits for no host, so even a refused apply creates it. */
const JOB_VERSION = /_Version_[0-9A-F]{8}$/;

interface StateFile extends Omit<Version, "digest"> {
  readonly resources?: readonly { type: string; name: string; instances: readonly { status?: string }[] }[];
  readonly outputs?: object;
  /** OpenTofu writes this in place of the other two. */
  readonly encrypted_data?: string;
}

/** The version in the text of a state file; undefined if it is empty or damaged. */
export function versionOf(text: string): Local["state"] {
  try {
    const { lineage, serial, resources, outputs, encrypted_data } = JSON.parse(text) as StateFile;
    if (!/^\S+$/.test(lineage ?? "") || !Number.isInteger(serial)) return undefined;
    const content = JSON.stringify([lineage, resources, outputs, encrypted_data]);
    const provisioners = resources?.flatMap(({ type, name, instances }) =>
      type === "null_resource" && !JOB_VERSION.test(name) ? instances : [],
    );
    const isStub = provisioners?.every(({ status }) => status === "tainted") ?? false;
    return { lineage, serial, digest: sha256(content), isStub };
  } catch {
    return undefined;
  }
}

/**
 * The newest whole copy, and the marks on the newest of all. A master that has missed an upload may still have a mark that is settled.
 * The result has `damaged` only if no master has that version whole.
 */
export function newest(all: readonly Stored[]): Newest {
  const revisionOf = ({ copy, damaged }: Stored) => (copy ?? damaged?.was)?.revision ?? 0;
  const sorted = [...all].sort((a, b) => revisionOf(b) - revisionOf(a));
  const revision = revisionOf(sorted[0] ?? {});
  const current = sorted.filter((one) => revisionOf(one) === revision);
  return {
    revision,
    copy: sorted.find(({ copy }) => copy)?.copy,
    damaged: current.some(({ copy }) => copy) ? undefined : current.find(({ damaged }) => damaged)?.damaged,
    marks: current.flatMap(({ mark }) => mark ?? []),
  };
}

/** Whether a folder has the state of a damaged copy, or a successor of it. */
export function canRepair(local: Local, was: Copy | undefined): boolean {
  if (was === undefined) return false;
  // The damage may be in the digest.
  const digest = local.synced?.revision === was.revision ? local.synced.digest : was.digest;
  return local.state?.digest === digest || compare(local, { ...was, digest }) === "ahead";
}

/** How the state in a folder relates to the copy. */
export function compare(
  { state, synced, tokens, refusedAt }: Local,
  copy: Copy | undefined,
): "same" | "behind" | "ahead" | "diverged" {
  if (copy === undefined) return state === undefined ? "same" : "ahead";
  if (state === undefined) return "behind";
  if (state.lineage !== copy.lineage) return state.isStub ? "behind" : "diverged";
  if (state.digest === copy.digest) return state.serial < copy.serial ? "behind" : "same";
  const isRefused = refusedAt !== undefined;
  if (synced !== undefined && synced.digest !== copy.digest) {
    if (copy.revision > synced.revision)
      return (isRefused && tokens.length === 0) || state.digest === synced.digest ? "behind" : "diverged";
    // The masters have gone back, as to a snapshot of their disks.
    return copy.revision < synced.revision && copy.serial < state.serial ? "ahead" : "diverged";
  }
  const serial = refusedAt ?? state.serial;
  if (serial === copy.serial) return isRefused ? "behind" : "diverged";
  return serial < copy.serial ? "behind" : "ahead";
}

/** Whether a folder has the result of the apply that has set a mark. Those who use only cdktf may pass the state on by themselves. */
export function hasResult({ state, synced, tokens, refusedAt }: Local, mark: Mark): boolean {
  const isOwn = tokens.includes(mark.token);
  if (state?.lineage !== mark.lineage) return isOwn && mark.lineage === NO_LINEAGE;
  const serial = refusedAt ?? state.serial;
  return isOwn ? serial >= mark.serial : synced === undefined && serial > mark.serial;
}
