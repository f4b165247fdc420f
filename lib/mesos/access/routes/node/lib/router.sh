# shellcheck shell=bash
# shellcheck disable=SC2034 # used by the scripts that source this file
# Paths of the router's files, and the files that masters share with agents. Sourced; holds functions and paths only.
# The launcher calls router_jq and router_ask, and those of earlier releases also router_get and router_share, so none of these may change.
#
# Each Mesos master serves $ROUTER_SHARED/public as /assets/cdktf-mesos. It asks for no password there, so all but two files are encrypted:
#
#   index         TIME PERIOD COPIES ROUTES CERTIFICATES: when the leader was last asked, the seconds between two requests of an agent, and
#                 the ids of the next three files, or "-". For a while after the replicas have changed, their file follows in base64.
#                 While an update is about to bring a replica, a third line may have a pause of less than a second, to use instead of PERIOD
#   copies        SERVICE ADDRESS PORTS REPLICA, for each replica that may get requests; SERVICE alone if it has replicas that may not.
#                 PORTS has commas between those of its routes, or 0, and its published ones, like tcp/5432
#   routes        SERVICE JSON, see agent/routes/routes.ts
#   certificates  see launcher/certificates/store.ts
#   leaving       FRAMEWORK SINCE, for each task that this master is about to end, or an empty line
#
# No file there may ever be empty: Mesos leaks a file descriptor each time it serves one.
# https://github.com/apache/mesos/blob/1.11.0/3rdparty/libprocess/src/http_proxy.cpp

ROUTER_ROOT=/opt/cdktf-mesos/router
ROUTER_ETC=/etc/cdktf-mesos/router
ROUTER_STATE=/var/lib/cdktf-mesos/router
ROUTER_SHARED=/run/mesos-routes # on masters
ROUTER_RUN=/run/mesos-router    # on agents

# Paths at which every router answers itself, for load balancers and for us.
ROUTER_HEALTH_PATH=/.well-known/cdktf-mesos/health
ROUTER_STATE_PATH=/.well-known/cdktf-mesos/state

# Prints a setting of the cluster's router: router_setting JQ_FILTER
router_setting() {
  jq --raw-output "$1 // empty" "$ROUTER_ETC/settings.json"
}

# Runs a filter with the functions of routes.jq on lines of routes: router_jq FILTER [JQ_OPTION]…
router_jq() {
  jq --raw-input --null-input --raw-output -L "$ROUTER_ROOT/lib" --slurpfile settings "$ROUTER_ETC/settings.json" "${@:2}" "include \"routes\"; $1"
}

# Encrypts, or with -d decrypts. The secret has 256 random bits, so one iteration is enough.
# shellcheck disable=SC2120 # to read a shared file by hand
router_cipher() {
  openssl enc -aes-256-cbc -pbkdf2 -iter 1 -pass "file:$ROUTER_ETC/secret" "$@"
}

# An id of a text, which is the same on all machines and reveals nothing: router_id TEXT
router_id() {
  local sum
  read -r sum _ < <(sha256sum <<<"$(<"$ROUTER_ETC/secret")$1")
  echo "${sum:0:16}"
}

# On a master, offers a text to the other machines: router_share NAME TEXT
router_share() {
  local file=$ROUTER_SHARED/public/$1 id=$ROUTER_SHARED/$1.id
  mkdir -p "$ROUTER_SHARED/public"
  router_cipher <<<"$2" >"$file.$$"
  mv "$file.$$" "$file"
  router_id "$2" >"$id.$$"
  mv "$id.$$" "$id"
}

# Prints the same file of one or more masters, as it is: router_get NAME MASTER…
router_get() {
  local masters=("${@:2}")
  # With --parallel, curl 7.88 shows its progress in spite of --silent.
  curl --config /etc/cdktf-mesos/secrets/curl --fail --silent --no-progress-meter --noproxy '*' --parallel --connect-timeout 1 --max-time 3 \
    "${masters[@]/%/:5050/assets/cdktf-mesos/$1}"
}

# Prints "router CONFIGURATION TIME CHECKED" if a router answers: the id of its configuration, the TIME of the last index that it has
# applied (with a feed, the time of the last change), and how many seconds ago a load balancer checked it.
# Fails while it closes: router_ask ADDRESS
router_ask() {
  curl --fail --silent --noproxy '*' --max-time 2 "http://$1$ROUTER_STATE_PATH"
}
