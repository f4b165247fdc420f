# shellcheck shell=bash
# Why no machine may reboot now. Each check prints the reason if it fails. Sourced after cluster.sh, zookeeper.sh and reboot-turn.sh.

# How long reboots wait after a deploy or a command has changed something, and after `renew` has begun with a machine.
OBSTACLE_DEPLOY_SEC=600 OBSTACLE_RENEW_SEC=1800

# The folder of the launcher, which the stack of the tasks chooses; nothing if the cluster has no tasks. The launchers of
# all releases leave it in this unit.
obstacle_launcher() {
  sed -n 's|^ExecStart=\(/.*\)/bin/run-task .*|\1|p' /etc/systemd/system/mesos-task@.service 2>/dev/null || true
}

obstacle() {
  echo "$*"
  return 1
}

# All checks, the cheap ones first: obstacles_absent AGENTS MASTERS
obstacles_absent() {
  obstacle_work && obstacle_cluster "$@" && obstacle_services
}

# The launcher opens the lock of a service for each change.
obstacle_work() {
  local file
  [[ -e $REBOOTS_PLAN ]] || obstacle "reboots were turned off" || return
  if turn_is_recent "$TURN_HELD" "$OBSTACLE_RENEW_SEC"; then obstacle "renew was running" || return; fi
  for file in "$REBOOTS_PLAN" /run/cdktf-mesos/*.service.lock; do
    if turn_is_recent "$file" "$OBSTACLE_DEPLOY_SEC"; then obstacle "a deploy or a command had just changed the cluster" || return; fi
  done
}

obstacle_cluster() {
  local agents=${1%+} more=false words master
  if [[ $1 == *+ ]]; then more=true; fi
  words=$(cluster_masters "$2" 2>&1) || obstacle "a master was missing ($words)" || return
  words=$(cluster_agents "$agents" "$more" 2>&1) || obstacle "an agent was missing ($words)" || return
  words=$(cluster_mesh "$((agents + $2))" "$more" 2>&1) || obstacle "Weave did not connect all machines ($words)" || return
  if (($2 == 1)); then return; fi
  for master in $MASTERS; do
    zookeeper_mode "$master" >/dev/null || obstacle "ZooKeeper on $master did not serve" || return
  done
}

# Services that were stopped by hand do not count.
obstacle_services() {
  local launcher replicas
  launcher=$(obstacle_launcher)
  if [[ -z $launcher ]]; then return; fi
  replicas=$("$launcher/bin/status" --must-answer 2>/dev/null | jq --raw-output \
    'map(select(.unit != "inactive" and (any(.mesos[]; .well) | not)).task | sub("-[0-9]{14}$"; "")) | unique | join(", ")') \
    || obstacle "no master was leading" || return
  [[ -z $replicas ]] || obstacle "not healthy: $replicas"
}

# The tasks that a reboot of one machine must not meet: obstacle_tasks ADDRESS STATE
#
# A job would fail with its agent, and may with the master that started it. A task that still moves has no healthy successor;
# earlier releases mark it by the name of its framework.
obstacle_tasks() {
  local words master=false
  if reboots_is_master "$1"; then master=true; fi
  words=$(jq --raw-output --arg address "$1" --argjson master "$master" '[.slaves[] | select(.hostname == $address).id] as $ids
    | first(.frameworks[] | (.name == "moving task without a mesos-execute" or any(.labels[]?; .key == "cdktf-mesos:moving")) as $moves
      | .tasks[]? | select(.state | test("STAGING|STARTING|RUNNING|KILLING"))
      | if $moves then "\(.name) had no healthy successor"
        elif any(.labels[]?; .key == "cdktf-mesos:job") and ($master or IN(.slave_id; $ids[])) then "the job \(.name) was running"
        else empty end)' <<<"$2") || obstacle "no master was leading" || return
  [[ -z $words ]] || obstacle "$words"
}
