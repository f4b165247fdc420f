# shellcheck shell=bash
# shellcheck disable=SC2034 # used by the scripts and libraries beside this one
# All periods of the launcher, in seconds. Lines in etc/periods override them. Sourced after launcher.sh.

if [[ -e $LAUNCHER_ROOT/etc/periods ]]; then
  # shellcheck source=/dev/null
  source "$LAUNCHER_ROOT/etc/periods"
fi

# How old an answer of the leading master may be. All units of a host share one, so they ask only once in this time.
: "${VIEW_SEC:=3}"
# How often agents are asked about tasks without a mesos-execute.
: "${AGENTS_SEC:=15}"
# How often a unit checks whether it still does the right thing, and how often while an update changes its copy.
: "${TICK_SEC:=3}" "${UPDATE_TICK_SEC:=0.5}"
# How long to wait for agents, and the tasks on them, that have not registered with a new leader yet.
: "${SETTLE_SEC:=90}"
# How long a framework whose task does not run may be without its mesos-execute, which may subscribe again, before it is ended.
: "${ORPHAN_SEC:=15}"
# How long the leader may not know a task that runs according to mesos-execute.
: "${UNLISTED_SEC:=30}"
# How long mesos-execute may look for the leading master. It can do so forever (MESOS-9426).
: "${MASTER_SEC:=45}"
# How long mesos-execute may wait for an offer. It declines one that is too small and then gets no more: only a new process does.
: "${OFFER_SEC:=10}"
# How long it may take to pull an image and fill volumes from it.
: "${FILL_SEC:=1800}"
# How long a further copy of a service lets the first copies of others start before it takes room.
: "${ROOM_SEC:=120}"
# How long a service that must restart after another one lets copies that wait for room start before.
: "${RESTART_SEC:=600}"
# How long a task must be healthy to count as started, and how long it is enough if a health check has passed: a task without one may
# still be starting, and about to fail.
: "${STABLE_SEC:=5}" "${CHECKED_SEC:=2}"
# A task that ran for this long did not fail quickly.
: "${STEADY_SEC:=60}"
# How long drain-agent repeats a call that the leading master does not answer in time.
: "${ANSWER_SEC:=15}"
# How long the tasks of an agent that is about to go wait for healthy successors, and how long while none of those is even launched.
: "${MOVE_SEC:=300}" "${SUCCESSOR_SEC:=45}"
# How long each task on an agent that is removed has to end by itself, and how long all of them together may take.
: "${GRACE_SEC:=30}" "${DRAIN_SEC:=90}"
# How long a deploy waits for the routers, and for an order of a certificate.
: "${ROUTERS_SEC:=150}" "${CERTIFICATE_SEC:=45}"
# How long the routers avoid a copy that was about to end, if it does not.
: "${LEAVING_SEC:=900}"
# How often the unit of the jobs looks whether one is due, and the least time between two runs of a job.
: "${JOBS_TICK_SEC:=1}" "${GAP_SEC:=2}"
# How long after an election no run starts: a leader that has lost its registry does not know which agents it lacks.
: "${ELECTED_SEC:=5}"
# How long a run waits after it could not be started, as services look for room too, and after how long it counts as late.
: "${AGAIN_SEC:=30}" "${LATE_SEC:=300}"
# How long a run may be due while another master leads. Then this one takes it for done, because agents remember only 50 tasks.
: "${PASSED_SEC:=3600}"
# How long an agent may take to pull an image: its --executor_registration_timeout.
: "${PULL_SEC:=600}"
# Not a period: how many more tries a run gets if its command has not begun.
: "${LAUNCH_TRIES:=5}"
# Not a period: after this many quick failures in a row, which take a minute, a secret that AWS refuses fails a deploy.
: "${SECRET_TRIES:=4}"
# The wait after the first quick failure, which doubles with each further one, and the longest wait. The unit itself waits for the
# first.
: "${BACKOFF_SEC:=10}" "${BACKOFF_MOST_SEC:=300}"
