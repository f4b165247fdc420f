# shellcheck shell=bash
# shellcheck disable=SC2034 # results, for run-jobs
# Asks agents which runs of jobs they have. Sourced after launcher.sh, periods.sh, mesos.sh and runs.sh; holds functions and their results.
#
# A new leader has forgotten all runs that ended before, so all agents are asked once after each election: the census. Until the next
# one, only that leader's launcher starts runs, and an agent is asked only about its own.

# The election for which the census is taken, as "ADDRESS ELECTED", and the id of its leader.
census_term='' census_leader=''
# Why it is not complete, or nothing.
census_lacks='no leading master answers'
# Addresses of the registered agents, by their ids. Those that the leader still waits for have an empty one.
declare -gA census_agents=()
# Agents that have answered in this census, and those that have answered the last question.
declare -gA census_counted=() census_answered=()

# All that the agents have said in this census. A job that is installed later finds its runs there.
CENSUS=$RUNS/census

# Reads the list of agents, and fails unless it is from the leader of $census_term.
census_list() {
  local lines line
  mapfile -t lines < <(mesos_ask /state | jq --raw-output '"\(.leader | split("@")[1] | split(":")[0]) \(.elected_time // 0 | floor)", .id,
    (.slaves[]? | "\(.id) \(.pid | split("@")[1])"), (.recovered_slaves[]? | "\(.id) ")')
  [[ ${lines[0]-} == "$census_term" ]] || return
  census_leader=${lines[1]} census_agents=()
  for line in "${lines[@]:2}"; do census_agents[${line%% *}]=${line#* }; done
}

# Asks agents side by side, and writes what they know to a file, as lines for the records: census_ask FILE AGENT_ID…
census_ask() {
  local file=$1 folder=$RUNS/answers id code requests='' answers=()
  census_answered=()
  : >"$file"
  for id in "${@:2}"; do requests+="url = ${census_agents[$id]}/api/v1"$'\n'"output = $folder/$id"$'\n'; done
  if [[ -z $requests ]]; then return; fi
  while read -r code id; do
    if [[ $code == 0 ]]; then answers+=("$id") && census_answered[${id##*/}]=yes; fi
  done < <(mesos_curl --parallel --parallel-immediate --no-progress-meter --create-dirs --config - --data '{"type":"GET_TASKS"}' \
    --header 'Content-Type: application/json' --header 'Accept: application/json' \
    --write-out '%{exitcode} %{filename_effective}\n' <<<"$requests")
  if ((${#answers[@]} > 0)); then
    jq --raw-output --arg of agents --from-file "$LAUNCHER_ROOT/lib/runs.jq" "${answers[@]}" >"$file" || census_answered=()
  fi
  rm -rf "$folder"
}

# Goes on with the census for an election, and writes what is new to a file: census_take FILE "ADDRESS ELECTED" NOW
#
# An agent counts only once it has registered with this leader: from then on, it takes no task from another one.
census_take() {
  local file=$1 now=$3 id asked=() missing=0
  if [[ $2 != "$census_term" ]]; then
    census_term=$2 census_counted=()
    : >"$CENSUS"
  fi
  : >"$file"
  census_lacks='no leading master answers'
  census_list || return 0
  for id in "${!census_agents[@]}"; do
    if [[ -n ${census_agents[$id]} && -z ${census_counted[$id]-} ]]; then asked+=("$id"); fi
  done
  census_ask "$file" "${asked[@]}"
  cat "$file" >>"$CENSUS"
  for id in "${!census_agents[@]}"; do
    if [[ -n ${census_answered[$id]-} ]]; then census_counted[$id]=yes; fi
    if [[ -z ${census_counted[$id]-} ]]; then missing=$((missing + 1)); fi
  done
  if ((missing > 0)); then
    census_lacks="$missing of the agents have not said since the election what they run"
  elif ((${#census_agents[@]} == 0 || (now >= ${2#* } && now - ${2#* } < ELECTED_SEC))); then
    census_lacks='the leading master waits for its agents'
  else
    census_lacks=''
  fi
}
