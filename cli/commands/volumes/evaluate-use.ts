/** Decides which data on the agents nothing uses. In doubt, data counts as used. */
import { posix } from "node:path";
import type { VolumeUse } from "../../../machines/protocol/requests/reports";
import { liesIn } from "../../../lib/contracts/upload-format";
import type { Kind, Measured } from "../../../machines/agent/stored-data/messages";

/** Data with its agent. */
export interface Found extends Measured {
  readonly agent: string;
  readonly host: string;
}

/** The knowledge of the masters and of this project. */
export interface Claims {
  /** Those of all stacks and projects. */
  readonly uses: readonly VolumeUse[];
  /** The folders of the volumes in this project's states. */
  readonly deployed: readonly string[];
  /** The services of this project's last synth, with the names of their folders. `move-data` and `cp` fill those before the deploy. */
  readonly planned: readonly (readonly [service: string, folder: string])[];
  /** The reason why `uses` may be incomplete. */
  readonly doubt?: string;
}

export interface Evaluated extends Found {
  /** The services and jobs that use it. */
  readonly usedBy: readonly string[];
  /** Only such data may be deleted. */
  readonly isUnused: boolean;
  /** Its state, for people. */
  readonly remark: string;
}

/** The kinds that may be unused, with their descriptions. */
const UNUSED: Partial<Record<Kind, string>> = {
  folder: "no service or job mounts it",
  "before-restore": "the data from before a restore",
  replaced: "the folder from before cp --replace",
  removed: "a removed volume",
  "set-aside": "an earlier volume of this name",
  moved: "the original of a moved volume",
  arriving: "the copy of an unfinished move",
  "half-deleted": "the rest of an interrupted deletion",
};

export function evaluateUse(all: readonly Found[], claims: Claims): Evaluated[] {
  return all.map((one) => {
    const uses = claims.uses.filter((use) => concerns(use, one));
    const usedBy = [...new Set(uses.map(({ name }) => name))].sort();
    const reason = reasonToRetain(one, uses, all, claims);
    return {
      ...one,
      usedBy,
      isUnused: reason === undefined,
      remark: reason ?? `unused: ${UNUSED[one.kind]}`,
    };
  });
}

/** A replica after the first keeps its image's `VOLUME` in `FOLDER@NUMBER`, and may return with `scale`. */
function concerns(use: VolumeUse, { path }: Found): boolean {
  const used = posix.resolve(use.path);
  return liesIn(used, path) || liesIn(path, used) || path.replace(/@\d+$/, "") === used;
}

function reasonToRetain(
  one: Found,
  uses: readonly VolumeUse[],
  all: readonly Found[],
  claims: Claims,
): string | undefined {
  const { kind, isDamaged, isMounted } = one;
  if (isDamaged) return "its volume lacks its data, or is being restored";
  if (one.isAwaitingRestore) return "a restore is unfinished; run it again, or undo it with restore --undo";
  const users = uses.filter(({ purpose }) => purpose !== "rollback").map(({ name }) => name);
  if (users.length > 0) return `used by ${[...new Set(users)].sort().join(", ")}`;
  if (uses[0] !== undefined) return `${uses[0].name} may return to it, until its update has succeeded`;
  if (kind === "other") return "no volume of this cluster";
  if (isMounted) return "mounted by a container or a file system";
  if (claims.doubt !== undefined) return "use unknown";
  if (kind === "volume") return "declared, and no service or job mounts it";
  const planned = claims.planned.find(([, folder]) => liesIn(folder, one.name) || liesIn(one.name, folder));
  if (kind === "folder" && planned) return `${planned[0]} mounts it in the last synth, which is not deployed`;
  return namesakeReason(one, all, claims);
}

/** Agents may share a file system, and the original of a move is the only whole copy until its new agent has taken the volume over. */
function namesakeReason({ kind, home }: Found, all: readonly Found[], claims: Claims): string | undefined {
  const namesakes = all.filter((other) => other.home === home);
  const live = namesakes.find((other) => other.kind === "volume");
  const isWanted = claims.deployed.includes(home) || claims.uses.some(({ path }) => liesIn(path, home));
  const isArriving = namesakes.some((other) => other.kind === "arriving");
  const unfinished = "a move or a recovery is unfinished; run that command again";
  // A new master lacks the services of another project until that is deployed.
  if (kind === "folder" && !isWanted)
    return "nothing mounts its volume, so only that volume's own project can tell";
  if (kind === "removed" && live !== undefined) return `${live.agent} has a volume of this name`;
  if (kind === "removed" && isWanted) return "declared, and not set up on its agent; deploy again";
  if (kind === "arriving" && (live !== undefined || isWanted || namesakes.length > 1)) return unfinished;
  if (kind === "moved" && (live === undefined ? isWanted || isArriving : live.isDamaged)) return unfinished;
  return undefined;
}
