# shellcheck shell=bash
# Paths of the launcher's files, and functions that its scripts share. Sourced; holds functions, paths and one setting only.

LAUNCHER_ROOT=$(cd "${BASH_SOURCE[0]%/*}/.." && pwd)
# shellcheck disable=SC2034 # used by the scripts that source this file
LAUNCHER_TASKS=$LAUNCHER_ROOT/tasks
# shellcheck disable=SC2034 # as above
LAUNCHER_JOBS=$LAUNCHER_ROOT/jobs
LAUNCHER_RUN=/run/cdktf-mesos
# shellcheck disable=SC2034 # used by the scripts and libraries beside this one
LAUNCHER_SECRETS=/etc/cdktf-mesos/secrets
LAUNCHER_FACTS=/etc/cdktf-mesos/facts.env
# The files that this master shares with the routers, see routes.sh. The file "lag" there has the seconds until all of them know of a change.
LAUNCHER_ROUTES=/run/mesos-routes
# In the definition of a task with routes, this is followed by the seconds that its open requests get, and its ports.
# shellcheck disable=SC2034 # used by the scripts and libraries beside this one
LAUNCHER_ROUTES_LABEL='{"key":"cdktf-mesos:routes","value":"'

# We enable units without a reload, see units.sh. Newer versions of systemctl would warn of that at each start.
export SYSTEMD_LOG_LEVEL=err

# Sources libraries beside this one, each after those that it names in its first lines: launcher_load NAME…
launcher_load() {
  local library
  for library in "$@"; do
    # shellcheck source=/dev/null
    source "$LAUNCHER_ROOT/lib/$library.sh"
  done
}

launcher_log() {
  printf '%s: %s\n' "${0##*/}" "$*" >&2
}

launcher_die() {
  launcher_log "$@"
  exit 1
}

# Sets a variable to the time, in seconds since 1970: launcher_now NAME. A master has a unit for each copy, and each looks at the
# clock every few seconds, so this starts no process.
launcher_now() {
  printf -v "$1" '%(%s)T' -1
}

# The units of tasks, one a line.
launcher_unit() {
  printf 'mesos-task@%s.service\n' "$@"
}

# Installs a unit that lies beside this file, unless it is there: launcher_install_unit UNIT. systemd finds a new one without a reload.
launcher_install_unit() {
  if [[ -e /etc/systemd/system/$1 ]]; then return; fi
  sed "s|@LAUNCHER_ROOT@|$LAUNCHER_ROOT|g" "$LAUNCHER_ROOT/lib/$1" >"/etc/systemd/system/$1"
}

# Task names are also unit names, file names and DNS labels.
launcher_require_name() {
  [[ $1 =~ ^[a-z]([a-z0-9-]*[a-z0-9])?$ ]] || launcher_die "a task's name is a DNS label, got '$1'"
}

# Allows one change at a time of what $1 names, until the script ends. A script keeps running when the client that started it is
# gone, so the next one may meet it.
launcher_lock() {
  [[ -d $LAUNCHER_RUN ]] || install -d -m 0755 "$LAUNCHER_RUN"
  exec 9>"$LAUNCHER_RUN/$1.lock"
  flock --wait 900 9 || launcher_die "another change of $1 has been running for 15 minutes"
}

# Only one mesos-execute at a time looks for an offer. Side by side, each would see only what the others leave of an agent, find
# it too small, and wait forever.
launcher_lock_offers() {
  exec 8>"$LAUNCHER_RUN/offers.lock"
  flock 8
}

launcher_unlock_offers() {
  exec 8>&-
}

# Has the routers stop using tasks, frameworks or agents that are about to end. Without routes, it starts no process.
launcher_leave_routes() {
  if (($# > 0)) && [[ -e $LAUNCHER_ROUTES/lag ]]; then "$LAUNCHER_ROOT/bin/leave-routes" "$@" </dev/null || true; fi
}

# The address at which other machines reach this one, or nothing. libprocess would use the one that the host name resolves to,
# which may be loopback. Our own nodes know theirs; on other hosts, this sends no packet.
launcher_own_address() {
  local line
  if [[ -e $LAUNCHER_FACTS ]]; then
    while IFS= read -r line || [[ -n $line ]]; do
      if [[ $line =~ ^NODE_ADDRESS=\"(.+)\"$ ]]; then
        echo "${BASH_REMATCH[1]}"
        return
      fi
    done <"$LAUNCHER_FACTS"
  fi
  line=$(ip -4 -oneline route get 192.0.2.1 2>/dev/null) || true
  if [[ $line =~ \ src\ ([0-9.]+) ]]; then echo "${BASH_REMATCH[1]}"; fi
}

# The tasks of a service that this host has a definition of, one a line.
launcher_tasks() {
  local name=$1 file task
  for file in "$LAUNCHER_TASKS/$name"-*.json; do
    task=${file##*/} task=${task%.json}
    if [[ ${task#"$name-"} =~ ^[0-9]+-[0-9]{14}$ ]]; then echo "$task"; fi
  done
}

# What this host wants of each copy of a service, or of all services if the name is empty. Each line has the copy, its task, the
# hash of the definition, and the generation that declared it.
launcher_wanted() {
  local name=$1 file copy
  for file in "$LAUNCHER_TASKS/${name:+$name-}"*.wanted; do
    copy=${file##*/} copy=${copy%.wanted}
    if [[ $copy =~ ^${name:-.+}-[0-9]+$ ]]; then echo "$copy $(<"$file")"; fi
  done
}

# The text that follows in compact JSON, up to the next quote, or nothing: launcher_after JSON WORDS
#
# jq takes a tenth of a second to start on a small machine, and each deploy asks for these values many times. Within a text of
# the user, quotes have a backslash, so WORDS that end with a quote are found only where they are meant.
launcher_after() {
  # ${1##*"$2"} would take seconds for a large definition
  local before=${1%"$2"*} rest
  rest=${1:${#before}+${#2}}
  if [[ $before != "$1" ]]; then printf '%s\n' "${rest%%\"*}"; fi
}

# The hash and the update strategy in a definition's file, each on a line.
launcher_labels() {
  local definition hash strategy
  definition=$(<"$1")
  hash=$(launcher_after "$definition" '{"key":"cdktf-mesos:definition","value":"')
  strategy=$(launcher_after "$definition" '{"key":"cdktf-mesos:update","value":"')
  printf '%s\n' "${hash:--}" "${strategy:-START_FIRST}"
}
