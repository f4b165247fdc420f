# shellcheck shell=bash
# shellcheck disable=SC2034 # used by the scripts that source this file
# Paths of the router's files, and the files that masters share. Sourced, also by the launcher; defines functions and paths only.
#
# Each Mesos master serves $ROUTER_SHARED/public as /assets/cdktf-mesos, and asks for no password there:
#
#   certificates  encrypted; see machines/runtime/router/certificates.ts
#   traffic-rules encrypted, in base64; see machines/launcher/traffic/controller.ts
#   leaving       FRAMEWORK SINCE, for each task that this master is about to end, or an empty line
#
# No file there may ever be empty: Mesos leaks a file descriptor each time it serves one.
# https://github.com/apache/mesos/blob/1.11.0/3rdparty/libprocess/src/http_proxy.cpp

ROUTER_ROOT=/opt/cdktf-mesos/router
ROUTER_ETC=/etc/cdktf-mesos/router
ROUTER_STATE=/var/lib/cdktf-mesos/router
ROUTER_SHARED=/run/mesos-routes # on masters
ROUTER_RUN=/run/mesos-router    # on agents

# The path at which every router reports its state.
ROUTER_STATE_PATH=/.well-known/cdktf-mesos/state

# Prints a setting of the cluster's router: router_setting JQ_FILTER
router_setting() {
  jq --raw-output "$1 // empty" "$ROUTER_ETC/settings.json"
}

# Runs a filter with the functions of routes.jq on lines of routes: router_jq FILTER [JQ_OPTION]…
router_jq() {
  jq --raw-input --null-input --raw-output -L "$ROUTER_ROOT/lib" --slurpfile settings "$ROUTER_ETC/settings.json" "${@:2}" "include \"routes\"; $1"
}

# An id of a text, which is the same on all machines and reveals nothing: router_id TEXT
router_id() {
  local sum
  read -r sum _ < <(sha256sum <<<"$(<"$ROUTER_ETC/secret")$1")
  echo "${sum:0:16}"
}

# Prints "router CONFIGURATION TIME CHECKED" if a router answers: the id of its configuration, when its replicas last
# changed, and how many seconds ago a load balancer checked it.
# Fails while it closes: router_ask ADDRESS
router_ask() {
  curl --fail --silent --noproxy '*' --max-time 2 "http://$1$ROUTER_STATE_PATH"
}
