/** The history of deploys and manual changes. Each master keeps its own, so these go to all. All are safe to repeat. */
import type { History, LiveTask, Origin, Signature } from "../../../lib/contracts/release-format";
import type { None } from "./messages";

/** The requests that change a version record it themselves, if they have a signature. */
export interface ReleaseRequests {
  releases: { params: None; result: History };
  /** The commits of these services and jobs, as far as this master knows them. */
  "live-commits": { params: { names: readonly string[] }; result: LiveCommits };
  /** Records a manual change, with the versions that these services and jobs have. */
  "record-change": {
    params: { by: Signature; action: string; names: readonly string[]; detail?: string };
    result: undefined;
  };
  /** Records the end of a complete deploy. Masters with different results have histories that begin differently. */
  "record-release": {
    params: { by: Signature; declared: readonly (Origin & { readonly names: readonly string[] })[] };
    result: string;
  };
  /** Gives a new master the history of the others. */
  "add-releases": { params: { history: History }; result: undefined };
}

/** The facts by which a deploy knows that its commit is an older one. */
export interface LiveCommits {
  readonly tasks: readonly LiveTask[];
  /** For the id of each of their commits, the beginnings of those that are known to be older. */
  readonly older: Readonly<Record<string, readonly string[]>>;
  /** The ids of the commits to which their stack was rolled back, unless another one was deployed since. */
  readonly returned: readonly string[];
}
