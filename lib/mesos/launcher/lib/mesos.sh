# shellcheck shell=bash
# Mesos' HTTP API for run-once, which the command `run` sends to a master. Sourced after launcher.sh.

MESOS_MASTER_PORT=5050

# The operator's name and password, who may read everything, and whether Mesos uses TLS. Without this file Mesos asks for none.
MESOS_CURL_CONFIG=$LAUNCHER_SECRETS/curl

# The addresses where a master may answer, one a line: those of ZooKeeper, which runs on the same machines, and this host's. This host
# comes first, because each master that is switched off costs two seconds.
mesos_masters() {
  local url hosts host masters=()
  url=$(<"$LAUNCHER_ROOT/etc/master")
  if [[ $url != zk://* ]]; then
    printf '%s\n' "${url#master@}"
    return
  fi
  hosts=${url#zk://}
  hosts=${hosts%%/*}
  hosts=${hosts##*@}
  for host in $(launcher_own_address) ${hosts//,/ }; do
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

# Ends frameworks that nobody else ends: mesos_end_frameworks TASK "FRAMEWORK…" Only the launcher may, if Mesos has access rules.
mesos_end_frameworks() {
  local what=$1 framework
  for framework in $2; do
    launcher_log "ending framework $framework of $what"
    MESOS_AS=launcher mesos_ask /teardown --output /dev/null --data "frameworkId=$framework" || launcher_log "could not end framework $framework"
  done
}

# The address of an agent, with its port: mesos_agent_address ID
mesos_agent_address() {
  mesos_ask /slaves | jq --exit-status --raw-output --arg id "$1" '.slaves[] | select(.id == $id) | .pid | split("@")[1]'
}

# A part of an answer in JSON: mesos_read URL JQ_FILTER
mesos_read() {
  mesos_curl "$1" | jq --join-output "$2"
}
