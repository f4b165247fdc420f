/** The history of a cluster: who has changed what, when, and from which commit. `releases --json` prints these keys. */

/** With the value `true`, a deploy accepts a commit that is older than the live one. `deploy --allow-older` sets it. */
export const ALLOW_OLDER_VARIABLE = "CDKTF_MESOS_ALLOW_OLDER";

/** Overrides the name under which changes are recorded. */
export const PERSON_VARIABLE = "CDKTF_MESOS_PERSON";

/** Number of ancestors that are recorded with a commit, and the number of digits of each. */
export const [MOST_ANCESTORS, ANCESTOR_DIGITS] = [500, 12];

/** Begins the names of the `HandOver` records that have a history. No task has a dot in its name. */
export const HISTORY_PREFIX = "releases.";

/** The folders whose commits a deploy records. Provisioners read Git, so that a new commit changes no stack. */
export interface Sources {
  /** Relative to the stack's folder. */
  readonly project: string;
  /** The application's folder for each service and job, relative to the project. */
  readonly folders: Readonly<Record<string, string>>;
}

/** The commit that is checked out in a folder. */
export interface Commit {
  readonly id: string;
  /** Whether the work tree had uncommitted changes or untracked files. */
  readonly isDirty: boolean;
  readonly subject: string;
  readonly branch?: string;
  /** The committer's time, in seconds since 1970. */
  readonly time: number;
}

/** The commits from which something was deployed. Without git, there are none. */
export interface Origin {
  /** That of the application's folder, or else that of the project. */
  readonly commit?: Commit;
  /** That of the project, if it is another repository. */
  readonly project?: Commit;
  /** The files that a task has got although git ignores them, as in `TaskInputs`. */
  readonly ignoredFiles?: readonly string[];
}

/** Lets a clone that has never fetched a commit see that its own is older. */
export interface Ancestry {
  readonly id: string;
  /** The beginnings of their ids. */
  readonly ancestors: readonly string[];
  /** Whether the clone lacked older ones. */
  readonly isShallow: boolean;
}

/** Comes with a change, so that the masters record it. */
export interface Signature extends Origin {
  /** The same for all changes of one command or one run of Terraform. */
  readonly id: string;
  readonly person?: string;
  readonly stack?: string;
  readonly ancestries?: readonly Ancestry[];
}

/** A service or a job as a release has left it. */
export interface ReleasedTask extends Origin {
  readonly name: string;
  readonly application?: string;
  /** In seconds since 1970, by the master's clock. */
  readonly time: number;
  readonly image?: string;
  /** Of an image from a folder, it is the digest of its configuration. That of a tag comes once a task has worked. */
  readonly digest?: string;
  /** That of its definition. */
  readonly hash?: string;
  /** When the first replica of a service's new version became healthy, and `null` until then. Without it, `time` counts. */
  readonly servedAt?: number | null;
  readonly isRemoved?: true;
  /** Whether it runs another version than its stack declares. */
  readonly isRolledBack?: true;
}

/** The services and jobs that a complete deploy has found up to date. They now stand for its commit. */
export interface UnchangedTasks extends Origin {
  readonly time: number;
  readonly names: readonly string[];
}

/** A deploy, a rollback or a manual change. */
export interface Release extends Omit<Signature, "ancestries"> {
  /** Of its first change. */
  readonly time: number;
  /** `deploy`, `rollback`, `remove`, or the name of another command. A rollback without a person is one of the masters. */
  readonly action: string;
  readonly detail?: string;
  readonly tasks: readonly ReleasedTask[];
  readonly kept?: readonly UnchangedTasks[];
}

/** The version that a service or a job has at some time, with the release that has brought it. */
export interface LiveTask extends ReleasedTask, Pick<Release, "action" | "person" | "stack"> {
  readonly release: string;
}

/** All that a master remembers. */
export interface History {
  /** Only present if older releases were dropped: the time of the first one that is left. */
  readonly since?: number;
  /** The versions that the dropped releases have left. */
  readonly base: readonly LiveTask[];
  /** The oldest first. */
  readonly releases: readonly Release[];
  /** Of the live commits and of recent ones, the oldest first. */
  readonly ancestries: readonly Ancestry[];
}

/** Like `1a2b3c4`, or `1a2b3c4-dirty`. */
export function commitWord({ id, isDirty }: Pick<Commit, "id" | "isDirty">): string {
  return `${id.slice(0, 7)}${isDirty ? "-dirty" : ""}`;
}
