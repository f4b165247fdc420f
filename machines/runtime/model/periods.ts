/** All periods of the launcher, in seconds. Lines such as `TICK_SEC=5` in `etc/periods` override them. */
export const DEFAULT_PERIODS = {
  /** Maximum age of an answer of the leading master. */
  VIEW_SEC: 3,
  /** Interval at which the launcher applies its rules when idle, and during an update. */
  TICK_SEC: 3,
  UPDATE_TICK_SEC: 0.5,
  /** Time to wait for agents, and their tasks, that have not registered with a new leader yet. */
  SETTLE_SEC: 90,
  /** Time for which a framework may be disconnected before the launcher of a standby master takes it over. */
  ORPHAN_SEC: 5,
  /** Time limit for the leader to list a task that `mesos-execute` has submitted. */
  UNLISTED_SEC: 30,
  /** Time limit for `mesos-execute` to find the leading master. It would search forever (MESOS-9426). */
  MASTER_SEC: 45,
  /** Time limit for `mesos-execute` to get an offer. After it declines one that is too small it gets no more: only a new process does. */
  OFFER_SEC: 10,
  /** Time limit for silence on a subscription. Mesos sends a heartbeat every 15 seconds. */
  SILENT_SEC: 50,
  /** Time limit to pull an image and fill volumes from it. */
  FILL_SEC: 1800,
  /** Time for which a further replica of a service waits, so that the first replicas of other services get capacity first. */
  CAPACITY_SEC: 120,
  /** Time for which a service that must restart after another one waits, so that replicas that lack capacity start first. */
  RESTART_SEC: 600,
  /** Time for which a task must be healthy to count as started. One without a health check may still be starting, and about to fail. */
  STABLE_SEC: 5,
  /** The shorter time that is enough for a deploy if a health check has passed. */
  CHECKED_SEC: 2,
  /** The same for a restart or more replicas by hand, if the check had passed before too. */
  RESTARTED_SEC: 1,
  /** A task that ran for this long did not fail quickly. */
  STEADY_SEC: 60,
  /** Time for which a command retries a call that the leading master does not answer in time. */
  ANSWER_SEC: 15,
  /** Time for which the tasks of a departing agent wait for healthy successors, and the limit while no successor is even launched. */
  MOVE_SEC: 300,
  SUCCESSOR_SEC: 45,
  /** Grace period of each task on an agent that is removed, and the time limit for all of them together. */
  GRACE_SEC: 30,
  DRAIN_SEC: 90,
  /** Time after the last move from a closed agent at which its drain counts as interrupted. It must be longer than `DRAIN_SEC`. */
  ABANDONED_SEC: 120,
  /** Time for which a deploy waits for the routers, and for the order of a certificate. */
  ROUTERS_SEC: 150,
  CERTIFICATE_SEC: 45,
  /** Time limit for agents to confirm that they no longer use a replica, and the time that open requests then get if it has no route. */
  CONFIRM_SEC: 10,
  REQUESTS_SEC: 5,
  /** Time for which the routers avoid a replica that was about to end but keeps running. */
  LEAVING_SEC: 900,
  /** Interval at which the launcher checks whether a job is due, and the minimum time between two runs of a job. */
  JOBS_TICK_SEC: 1,
  GAP_SEC: 2,
  /** Time after an election in which no run starts: a leader that has lost its registry does not know which agents it lacks. */
  ELECTED_SEC: 5,
  /** Pause after a run could not be started, as services need capacity too, and the time after which a run counts as late. */
  AGAIN_SEC: 30,
  LATE_SEC: 300,
  /** Time limit for an agent to pull an image: its `--executor_registration_timeout`. */
  PULL_SEC: 600,
  /** The wait after the first quick failure, which doubles with each further one, and the longest wait. */
  BACKOFF_SEC: 10,
  BACKOFF_MOST_SEC: 300,
  /** Interval at which the load of services with `autoscaling` is measured, and the time for which a replica must be healthy before. */
  SAMPLE_SEC: 10,
  WARM_UP_SEC: 20,
  /** Not a period: how many more tries a run gets if its command has not begun. */
  LAUNCH_TRIES: 5,
  /** Not a period: after this many quick failures in a row, which take a minute, a secret that AWS refuses fails a deploy. */
  SECRET_TRIES: 4,
};

export type Periods = Readonly<typeof DEFAULT_PERIODS>;

/** The pause between two looks for something that sends no event, and mostly happens within moments. It grows with the wait. */
export function nextLookSec(waitedSec: number, mostSec: number): number {
  return Math.min(Math.max(waitedSec / 5, 0.05), mostSec);
}

/**
 * Reads `etc/periods`. As in a shell, it may have quotes, comments, `export` and several settings on a line.
 *
 * @param ignore gets each word that is no setting
 */
export function parsePeriods(text = "", ignore: (word: string) => void = () => undefined): Periods {
  const periods: Record<string, number> = { ...DEFAULT_PERIODS };
  for (const word of text.replace(/(^|\s)#.*/g, "$1").match(/[^\s;]+/g) ?? []) {
    const [, name = "", , value] = /^([A-Z_]+)=(["']?)(\d*\.?\d+)\2$/.exec(word) ?? [];
    if (name in periods) periods[name] = Number(value);
    else if (word !== "export" && word !== "readonly") ignore(word);
  }
  return periods as Periods;
}
