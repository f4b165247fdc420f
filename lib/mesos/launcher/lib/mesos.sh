# shellcheck shell=bash
# Mesos' HTTP API: what the leading master and the agents know of tasks. Sourced after launcher.sh; holds functions, a port and a
# path only.

MESOS_MASTER_PORT=5050

# The operator's name and password, who may read everything, and whether Mesos uses TLS. Without this file Mesos asks for none.
MESOS_CURL_CONFIG=$LAUNCHER_SECRETS/curl

# The addresses where a master may answer, one a line: those of ZooKeeper, which runs on the same machines, and this host's. The last
# known leader comes first, then this host, because each master that is switched off costs two seconds.
mesos_masters() {
  local url hosts host leader='' masters=()
  url=$(<"$LAUNCHER_ROOT/etc/master")
  if [[ $url != zk://* ]]; then
    printf '%s\n' "${url#master@}"
    return
  fi
  hosts=${url#zk://}
  hosts=${hosts%%/*}
  { read -r _ _ leader _ <"$LAUNCHER_RUN/view"; } 2>/dev/null || true
  hosts=${hosts##*@}
  for host in $leader $(launcher_own_address) ${hosts//,/ }; do
    host=${host%:*}:$MESOS_MASTER_PORT
    if [[ " ${masters[*]-} " != *" $host "* ]]; then masters+=("$host"); fi
  done
  printf '%s\n' "${masters[@]}"
}

# Asks the leading master: mesos_ask PATH [CURL_OPTION]… Any master can be asked, as the others redirect to it.
mesos_ask() {
  local path=$1 master
  for master in $(mesos_masters); do
    if mesos_curl "${@:2}" "$master$path"; then return; fi
  done
  return 1
}

# The same as the launcher, the only one who may change something if Mesos has access rules.
mesos_change() {
  MESOS_AS=launcher mesos_ask "$@"
}

# Runs curl as the operator, or as $MESOS_AS. Masters that a redirect names belong to the cluster, so they get the password too.
mesos_curl() {
  local options=(--fail --silent --noproxy '*' --location-trusted --connect-timeout 2 --max-time 5) secret=$LAUNCHER_SECRETS/launcher-secret
  if [[ -e $MESOS_CURL_CONFIG ]]; then options+=(--config "$MESOS_CURL_CONFIG"); fi
  if [[ -n ${MESOS_AS:-} && -e $secret ]]; then
    curl "${options[@]}" --config <(printf 'user = "%s:%s"\n' "$MESOS_AS" "$(<"$secret")") "$@"
  else
    curl "${options[@]}" "$@"
  fi
}

# Ends frameworks that nobody else ends: mesos_end_frameworks TASK_OR_SERVICE "FRAMEWORK…" When a master is lost, the frameworks of
# its launcher keep their tasks running forever.
mesos_end_frameworks() {
  local what=$1 framework
  # shellcheck disable=SC2086 # a list
  launcher_leave_routes $2
  for framework in $2; do
    launcher_log "ending framework $framework of $what"
    mesos_change /teardown --output /dev/null --data "frameworkId=$framework" || launcher_log "could not end framework $framework"
  done
}

# Lets a task go on without its mesos-execute, and gives its framework another name: mesos_detach FRAMEWORK NAME
#
# Mesos ends a framework, and its task, as soon as the connection of its mesos-execute closes. It keeps one that has subscribed with a
# failover timeout, which mesos-execute has no option for. So this subscribes in its place, which ends mesos-execute. The principal
# cannot change.
#
# https://github.com/apache/mesos/blob/1.11.0/src/master/master.cpp `Master::_subscribe`
mesos_detach() {
  local principal='' call answer=''
  if [[ -e $LAUNCHER_SECRETS/launcher-secret ]]; then principal=launcher; fi
  call=$(jq --null-input --compact-output --arg id "$1" --arg name "$2" --arg principal "$principal" '
    {value: $id} as $id
    | {id: $id, user: "root", name: $name, roles: ["*"], capabilities: [{type: "MULTI_ROLE"}], checkpoint: true,
       failover_timeout: (10 * 365 * 86400)} as $info
    | {type: "SUBSCRIBE", framework_id: $id, subscribe: {suppressed_roles: ["*"],
       framework_info: ($info + if $principal == "" then {} else {principal: $principal} end)}}')
  # The answer goes on until curl's time is over.
  read -r -d '}' -t 5 answer < <(mesos_change /api/v1/scheduler --no-buffer --header 'Content-Type: application/json' \
    --header 'Accept: application/json' --data "$call") || true
  [[ $answer == *'"SUBSCRIBED"'* ]]
}

# Makes a call about one agent: mesos_change_agent TYPE ID [FIELDS]
mesos_change_agent() {
  local type=$1 id=$2 fields=${3:-null} call
  call=$(jq --null-input --compact-output --arg type "$type" --arg id "$id" --argjson more "$fields" \
    '{type: $type, ($type | ascii_downcase): ({agent_id: {value: $id}} + $more)}')
  mesos_call mesos_change "$call" >/dev/null
}

# Calls the operator API: mesos_call mesos_ask|mesos_change JSON
mesos_call() {
  "$1" /api/v1 --header 'Content-Type: application/json' --header 'Accept: application/json' --data "$2"
}

# All that Mesos knows of tasks, with reasons and messages.
mesos_tasks() {
  mesos_call mesos_ask '{"type":"GET_TASKS"}'
}

# The ids of the agents at an address, one a line, including those that have not registered with a new leader yet.
mesos_agents_at() {
  mesos_ask /slaves | jq --raw-output --arg address "$1" '(.slaves + (.recovered_slaves // []))[] | select(.hostname == $address) | .id'
}

# The address of an agent, with its port: mesos_agent_address ID
mesos_agent_address() {
  mesos_ask /slaves | jq --exit-status --raw-output --arg id "$1" '.slaves[] | select(.id == $id) | .pid | split("@")[1]'
}

# A part of an answer in JSON: mesos_read URL JQ_FILTER
mesos_read() {
  mesos_curl "$1" | jq --join-output "$2"
}
