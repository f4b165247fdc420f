# shellcheck shell=bash
# shellcheck disable=SC2034 # sourced, so used elsewhere
# Paths and functions that all scripts of a node share. Sourced.

# Services and apt run as other users, who must be able to read what is written for them. Secrets have a mode of their own.
umask 022

# The folder of these scripts: on the node, or in an upload.
NODE_ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
NODE_ETC=/etc/cdktf-mesos
NODE_SECRETS=$NODE_ETC/secrets
NODE_STATE=/var/lib/cdktf-mesos
# FORMAT of lib/contracts/format.ts.
NODE_FORMAT=7

# Paths that node_write has changed.
NODE_CHANGED=()

node_log() {
  printf '%s: %s\n' "${0##*/}" "$*" >&2
}

node_die() {
  node_log "$@"
  exit 1
}

node_usage() {
  echo "usage: $1" >&2
  exit 2
}

# Sources libraries by their names. Each role and each place brings some, such as its own place.sh.
node_use() {
  local library
  # shellcheck source=/dev/null
  for library; do source "$NODE_ROOT/lib/$library.sh"; done
}

# set-up-router runs from an upload, which may come from any version of the library.
if [[ ${0##*/} == set-up-router && ${ROUTER_FORMAT:-} != "$NODE_FORMAT" ]]; then
  node_die "this machine has format $NODE_FORMAT, so its router was not changed; deploy with the version of cdktf-mesos that has set it up"
fi

node_settings() {
  # shellcheck source=/dev/null
  source "$NODE_ETC/node.env"
  # shellcheck source=/dev/null
  if [[ -e $NODE_ETC/facts.env ]]; then source "$NODE_ETC/facts.env"; fi
}

# One change of a node at a time.
node_lock() {
  exec 9>/run/cdktf-mesos-node.lock
  flock --wait 900 9 || node_die "another change of this machine has been running for 15 minutes"
}

# Tries a command until it succeeds, for so many seconds: every second, and less often after a minute.
wait_until() {
  local begin=$SECONDS seconds=$1 waited
  shift
  until "$@"; do
    waited=$((SECONDS - begin))
    if ((waited >= seconds)); then return 1; fi
    sleep "$((waited < 60 ? 1 : 4))"
  done
}

# A temporary file, in a place that has space when the disk is full.
node_temporary() {
  mktemp /run/cdktf-mesos.XXXXXXXX
}

# Puts what a command prints into a file, if that changes the file. A command that fails ends the script. Where there is no
# free space, the file stays as it is.
node_write() {
  local path=$1 mode=$2 new
  shift 2
  new=$(node_temporary)
  "$@" >"$new"
  if ! cmp --silent "$new" "$path"; then
    mkdir -p "$(dirname "$path")"
    install -m "$mode" "$new" "$path.new" || {
      rm -f "$new" "$path.new"
      return 1
    }
    mv "$path.new" "$path"
    NODE_CHANGED+=("$path")
  fi
  rm "$new"
}

# Where ZooKeeper serves: HOST:2181 of each master, with commas.
node_zookeepers() {
  local hosts=${MASTERS// /:2181,}
  printf '%s:2181' "$hosts"
}
