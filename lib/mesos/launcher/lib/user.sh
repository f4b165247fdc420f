# shellcheck shell=bash
# What tasks have as in Docker, since a release: their user, and the newest image. Sourced after periods.sh
# and mesos.sh; holds functions, filters and a variable.
#
# Agents start a task as Docker does if its definition has the variable CDKTF_MESOS_USER: with its user, or that of the image if it is
# empty. Releases before had none, and their tasks are root. These go on as root until their definition changes, so that they can still
# read their files. The label cdktf-mesos:user shows to other masters, and to people, which tasks have it.

# Defines for jq runs_as(USER), which gives a definition that user, unless it has one, and asks_for_latest. An agent asks for other tags
# only once.
# shellcheck disable=SC2016,SC2034 # used by install-service, in which jq has variables
RUNS_AS='def runs_as($user): if any(.command.environment.variables[]?; .name == "CDKTF_MESOS_USER") then .
    else .command.environment.variables += [{name: "CDKTF_MESOS_USER", value: $user}] end
  | (.command.environment.variables | map(select(.name == "CDKTF_MESOS_USER"))[0].value) as $user
  | .labels.labels += [{key: "cdktf-mesos:user", value: (if $user == "" then "image" else $user end)}];
def asks_for_latest: if .container.mesos.image.docker.name // "" | test("(^|/)[^/:@]+(:latest)?$")
  then .container.mesos.image.cached = false else . end;
'

# Prints a line for each run of a task that a leading master or an agent knows: the hash of its definition, its generation, and its user,
# which is "-" in earlier releases.
USER_RUNS='(.frameworks, .completed_frameworks)[]? | (., (.executors, .completed_executors)[]?)
  | (.tasks, .unreachable_tasks, .completed_tasks)[]?
  | (.labels // [] | from_entries) as $labels
  | "\($labels["cdktf-mesos:definition"]) \(.id[-14:]) \($labels["cdktf-mesos:user"] // "-")"'

# These lines, once Mesos was asked.
user_runs=unknown

# Whether an earlier release installed the last run of a definition, or of the same definition for the first copy of its service:
# user_is_root COPY DEFINITION
#
# A master that was replaced gets the definition again, and so does one that returns to it after a bad update. Only Mesos still knows.
user_is_root() {
  local name=${1%-*} id='"task_id":{"value":"' copy hash last
  if [[ $user_runs == unknown ]]; then user_runs=$(user_ask "$name"); fi
  [[ -n $user_runs ]] || return 1
  last=$(for copy in "$1" "$name-1"; do
    read -r hash _ < <(printf '%s' "${2/"$id$1"/$id$copy}" | sha256sum)
    grep "^$hash " <<<"$user_runs" || true
  done | sort -k 2 | tail -n 1)
  [[ $last == *" -" ]]
}

# Asks the leading master for all runs: user_ask NAME
#
# A leader forgets what ended before its election, also if it replaces the only master. So a master that has no definition of the service
# waits until agents have registered, and asks those for their last runs that registered before.
user_ask() {
  local state='' urls=() begin=$SECONDS
  if [[ -n $(launcher_tasks "$1") ]]; then
    state=$(mesos_ask /state) || true
  else
    until state=$(mesos_ask /state) && [[ $state != *'"slaves":[]'* && $state != *'"recovered_slaves":[{'* ]]; do
      if ((SECONDS - begin >= ANSWER_SEC)); then break; fi
      sleep 1
    done
    if [[ $state == *'"reregistered_time"'* ]] && user_has_older_agents "$state"; then
      mapfile -t urls < <(jq --raw-output '.slaves[]? | select(.reregistered_time).pid | split("@")[1] + "/state"' <<<"$state")
    fi
  fi
  if ((${#urls[@]} > 0)); then state+=$(mesos_curl "${urls[@]}") || true; fi
  # A new service has no runs, and jq is slow to start.
  if [[ $state == *"\"$1-"* ]]; then jq --raw-output "$USER_RUNS" <<<"$state" || true; fi
}

# Whether an agent first registered with an earlier leader, with whose id its own begins: user_has_older_agents STATE
user_has_older_agents() {
  local leader
  leader=$(launcher_after "$1" '"leader_info":{"id":"')
  grep --only-matching '"id":"[^"]*-S[0-9]*"' <<<"$1" | grep --invert-match --fixed-strings "\"$leader-S" >/dev/null
}
