# shellcheck shell=bash
# The responses of a node's services, as details of checks. Sourced after node.sh.

# The services are on machines of the cluster, which no proxy reaches.
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY

# Queries Mesos as the operator; a host that does not answer is not waited for.
mesos_get() {
  local url=$1
  shift
  curl --fail --silent --connect-timeout 2 --max-time 5 --config "$NODE_SECRETS/curl" "$@" "$url"
}

mesos_answers() {
  mesos_get "$1/health" --output /dev/null
}

# Whether a master refuses this node's password of the operator; one that does not answer refuses nothing.
mesos_refuses_us() {
  local code
  code=$(mesos_get "$1:5050/flags" --output /dev/null --write-out '%{http_code}') || true
  [[ $code == 401 ]] && password_refused "$1"
}

password_refused() {
  echo "$1 refuses this machine's password; all machines of a cluster need the same 'clusterSecret', or else the same" \
    "key file and cluster name"
}

mesos_refuses_strangers() {
  local code
  code=$(mesos_get "$1/state" --output /dev/null --header Authorization: --write-out '%{http_code}') || true
  if [[ $code == 401 ]]; then return; fi
  echo "/state must refuse strangers, got $code"
  return 1
}

# A request to Weave's router, which may take as long as the masters need to agree: weave_ask METHOD PATH [CURL_OPTION]…
weave_ask() {
  curl --fail-with-body --silent --show-error --request "$1" "${@:3}" "http://127.0.0.1:6784$2"
}

weave_report() {
  curl --fail --silent --max-time 5 --header 'Accept: application/json' http://127.0.0.1:6784/report
}

weave_detail() {
  local slow=
  [[ -e /sys/class/net/datapath ]] || slow="; slower, as the kernel has no openvswitch"
  weave_report | jq --exit-status --raw-output --arg slow "$slow" '.Router.Connections // []
    | map(select(.State == "established")) | length | "connected to \(.) peers" + $slow'
}
