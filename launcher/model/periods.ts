/** All periods of the launcher, in seconds. Lines such as `TICK_SEC=5` in `etc/periods` override them. */
export const DEFAULT_PERIODS = {
  /** How old an answer of the leading master may be. */
  VIEW_SEC: 3,
  /** How often the launcher applies its rules when nothing happens, and how often during an update. */
  TICK_SEC: 3,
  UPDATE_TICK_SEC: 0.5,
  /** How long to wait for agents, and the tasks on them, that have not registered with a new leader yet. */
  SETTLE_SEC: 90,
  /** How long a framework may be without a launcher before that of a master which does not lead takes it over. */
  ORPHAN_SEC: 5,
  /** How long the leader may not know a task that `mesos-execute` has submitted. */
  UNLISTED_SEC: 30,
  /** How long `mesos-execute` may look for the leading master. It can do so forever (MESOS-9426). */
  MASTER_SEC: 45,
  /** How long `mesos-execute` may wait for an offer. It declines one that is too small and then gets no more: only a new process does. */
  OFFER_SEC: 10,
  /** How long a subscription may be silent. Mesos sends a heartbeat every 15 seconds. */
  SILENT_SEC: 50,
  /** How long it may take to pull an image and fill volumes from it. */
  FILL_SEC: 1800,
  /** How long a further replica of a service lets the first replicas of others start before it takes room. */
  ROOM_SEC: 120,
  /** How long a service that must restart after another one lets replicas that wait for room start before. */
  RESTART_SEC: 600,
  /** How long a task must be healthy to count as started. One without a health check may still be starting, and about to fail. */
  STABLE_SEC: 5,
  /** How long is enough for a deploy if a health check has passed. */
  CHECKED_SEC: 2,
  /** A task that ran for this long did not fail quickly. */
  STEADY_SEC: 60,
  /** How long a command repeats a call that the leading master does not answer in time. */
  ANSWER_SEC: 15,
  /** How long the tasks of an agent that is about to go wait for healthy successors, and how long while none of those is even launched. */
  MOVE_SEC: 300,
  SUCCESSOR_SEC: 45,
  /** How long each task on an agent that is removed has to end by itself, and how long all of them together may take. */
  GRACE_SEC: 30,
  DRAIN_SEC: 90,
  /** How long a deploy waits for the routers, and for an order of a certificate. */
  ROUTERS_SEC: 150,
  CERTIFICATE_SEC: 45,
  /** How long the routers avoid a replica that was about to end, if it does not. */
  LEAVING_SEC: 900,
  /** How often the launcher looks whether a job is due, and the least time between two runs of a job. */
  JOBS_TICK_SEC: 1,
  GAP_SEC: 2,
  /** How long after an election no run starts: a leader that has lost its registry does not know which agents it lacks. */
  ELECTED_SEC: 5,
  /** How long a run waits after it could not be started, as services look for room too, and after how long it counts as late. */
  AGAIN_SEC: 30,
  LATE_SEC: 300,
  /** How long a run may be due while another master leads. Then this one takes it for done, because agents remember only 50 tasks. */
  PASSED_SEC: 3600,
  /** How long an agent may take to pull an image: its `--executor_registration_timeout`. */
  PULL_SEC: 600,
  /** The wait after the first quick failure, which doubles with each further one, and the longest wait. */
  BACKOFF_SEC: 10,
  BACKOFF_MOST_SEC: 300,
  /** Not a period: how many more tries a run gets if its command has not begun. */
  LAUNCH_TRIES: 5,
  /** Not a period: after this many quick failures in a row, which take a minute, a secret that AWS refuses fails a deploy. */
  SECRET_TRIES: 4,
};

export type Periods = Readonly<typeof DEFAULT_PERIODS>;

/** Reads `etc/periods`. A shell used to read it, so it may have quotes, comments, `export` and several settings on a line. */
export function parsePeriods(text = ""): Periods {
  const periods: Record<string, number> = { ...DEFAULT_PERIODS };
  const settings = text.replace(/(^|\s)#.*/g, "$1").matchAll(/\b([A-Z_]+)=["']?(\d*\.?\d+)/g);
  for (const [, name = "", value] of settings) if (name in periods) periods[name] = Number(value);
  return periods as Periods;
}
