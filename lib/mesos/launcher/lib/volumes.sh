# shellcheck shell=bash
# Lets only one task at a time use a volume, and describes the task that fills empty ones. Sourced after launcher.sh, mesos.sh and view.sh;
# holds functions and an id only.
#
# A master frees a volume as soon as it has lost or ended the task, whose processes may still write for a long time (MESOS-6608). The
# agent lists the task's executor until the last of them has ended, so it is asked before each start.

# Id of the leading master that last found the volumes free.
volumes_leader=''

# Whether a definition has volumes. Within a text of the user, quotes have a backslash.
volumes_are_in() {
  [[ $(<"$1") == *'"host_path":"'* ]]
}

# Turns a decision to start a task into a wait, unless its volumes are free. The decision is in the variable RESULT: volumes_wait RESULT TASK
volumes_wait() {
  local task=$2 definition=$LAUNCHER_TASKS/$2.json needed id='' address='' user
  if [[ ${!1} != start ]] || ! volumes_are_in "$definition"; then return; fi
  needed=$(jq --compact-output '[.resources[].name | select(startswith("volume-"))]' "$definition")
  read -r volumes_leader id address < <(mesos_ask /state | volumes_agent "$needed") || true
  if [[ -z $address ]]; then
    printf -v "$1" 'wait no active agent offers its volumes: %s' "${needed//[\[\]\"]/}"
  elif ! user=$(mesos_curl "$address/state" | volumes_user "$needed" "$id" "${task%-*}" 2>/dev/null); then
    printf -v "$1" 'wait the agent with its volumes, %s, does not say what runs there' "${address%:*}"
  elif [[ -n $user ]]; then
    printf -v "$1" 'wait %s has not ended, and may still use its volumes' "$user"
    volumes_end_abandoned
  fi
}

# Reads /state of the leader. Prints its id, and the id and address of the agent that offers the resources: volumes_agent RESOURCES
volumes_agent() {
  jq --raw-output --argjson needed "$1" '.id as $leader | .slaves[]?
    | select(.active and (.resources as $own | all($needed[]; $own[.] != null))) | "\($leader) \(.id) \(.pid | split("@")[1])"'
}

# Reads /state of an agent, and fails if that is anything else. Prints an executor of the copy, or one that has had one of the resources, or
# an empty line: volumes_user RESOURCES AGENT_ID COPY
volumes_user() {
  jq --null-input --exit-status --raw-output --argjson needed "$1" --arg id "$2" --arg copy "$3" 'input | select(.id == $id)
    | [.frameworks[]?.executors[]? | select((.id | test("^\($copy)(-fill)?-[0-9]{14}$"))
        or any((.tasks, .queued_tasks, .completed_tasks)[]?; .resources as $own | any($needed[]; $own[.] != null))).id][0] // ""'
}

# Ends frameworks that have filled volumes and lost their mesos-execute. An agent keeps an executor until its end is acknowledged.
volumes_end_abandoned() {
  local kind id owner gone
  while read -r kind id owner gone _; do
    if [[ $kind == task && $id =~ -fill-[0-9]{14}$ && $gone != 0 ]]; then mesos_end_frameworks "$id" "$owner"; fi
  done <"$VIEW"
}

# Whether a framework is one of the leader that found the volumes free, or its task has none. Another leader may have run the task since,
# if this host was paused. The id of a framework begins with that of the master where it first subscribed.
volumes_were_free_for() {
  [[ -z $volumes_leader || $1 == "$volumes_leader"-* ]]
}

# Prints the definition of the task that fills the volumes of another one. It has the same labels, so reports list it as an attempt.
volumes_fill_task() {
  local task=$1
  jq --compact-output --arg id "${task%-*}-fill-${task##*-}" --rawfile script "$LAUNCHER_ROOT/bin/fill-volumes" '{
    name: "cdktf-mesos-fill", task_id: {value: $id}, agent_id, resources, labels,
    command: {shell: false, user: "root", value: "/bin/bash",
      arguments: (["bash", "-c", $script, "fill-volumes"] + [.container.volumes[].container_path])},
    container: {type: "MESOS", volumes: ([{container_path: "image", mode: "RO", image: .container.mesos.image}]
      + (.container.volumes | to_entries
        | map({container_path: "volume-\(.key + 1)", mode: "RW", host_path: (.value.host_path | rtrimstr("/data"))})))}
  }' "$LAUNCHER_TASKS/$task.json"
}

# Prints why that task has refused a volume, if a line of its mesos-execute says so: volumes_refusal TASK LINE
volumes_refusal() {
  [[ $2 =~ ^"  message: 'Command exited with status "([0-9]+)"'"$ ]] && ((BASH_REMATCH[1] > 64 && BASH_REMATCH[1] <= 128)) || return 1
  jq --raw-output --argjson code "${BASH_REMATCH[1]}" '.container.volumes[($code - 65) % 32] | "the volume at \(.container_path | tojson) "
    + if $code <= 96 then "is a file or a symbolic link in the image, or lies behind one; name the real folder"
      else "has lost its data or its disk, so its agent lacks \(.host_path); see: npx cdktf-mesos status" end' "$LAUNCHER_TASKS/$1.json"
}
