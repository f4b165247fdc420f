# shellcheck shell=bash
# Finds or installs the Node on which our programs run. Sourced by install-launcher and set-up-router; holds functions and a path only.

# Only our own nodes have these.
NODE_LIBRARIES=/opt/cdktf-mesos/lib

log() {
  echo "${0##*/}: $*" >&2
}

# Whether a text such as v12.22.9 names a version that our programs run on.
is_recent() {
  [[ $1 =~ ^v?([0-9]+)\.([0-9]+) ]] && ((BASH_REMATCH[1] * 1000 + BASH_REMATCH[2] >= 12022))
}

# Prints the first Node that our units can run: find_node DIRECTORY. They may not enter home directories or start a snap.
find_node() {
  local node
  while read -r node; do
    case $(readlink --canonicalize "$node") in /home/* | /snap/* | */snap) continue ;; esac
    if is_recent "$("$node" --version 2>/dev/null </dev/null)"; then
      echo "$node"
      return
    fi
  done < <(type -ap node nodejs "$1/node")
  return 1
}

# Another program may be using dpkg or the indexes. apt itself waits only for dpkg.
apt_get() {
  local output end=$((SECONDS + 300))
  until output=$(LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get --quiet=2 --option DPkg::Lock::Timeout=300 \
    "$@" </dev/null 2>&1); do
    if ((SECONDS >= end)) || [[ $output != *'E: Could not get lock'* ]]; then
      log "'apt-get $*' has failed: ${output##*$'\n'}"
      return 1
    fi
    sleep 2
  done
}

# Installs the system's package if it is recent enough. One that is installed already is the owner's, and stays as it is.
install_package() (
  local version
  command -v apt-get >/dev/null || return 1
  if [[ $(dpkg-query --show --showformat='${Status}' nodejs 2>/dev/null) == *' installed' ]]; then return 1; fi
  # Packages that are known already may do.
  apt_get update || true
  version=$(LC_ALL=C apt-cache policy nodejs | sed -n 's/^ *Candidate: \([0-9]*:\)\{0,1\}//p')
  is_recent "$version" || return 1
  # On a host of your own, the packages go with the node.
  if declare -F inventory_begin >/dev/null; then
    inventory_begin
    trap inventory_end EXIT
  fi
  apt_get install --yes --no-install-recommends nodejs || return
  echo "ok       nodejs          installed the package" >&2
)

# Puts Node into a folder: download_node DIRECTORY [ARCHITECTURE SHA256 URL]…
download_node() (
  local root=$1 work sum
  shift
  while (($# > 0)) && [[ $1 != "$(uname -m)" ]]; do shift 3; done
  (($# > 0)) || return 1
  log "downloading $3"
  work=$(mktemp --directory --tmpdir=/var/tmp) || return 1
  trap 'rm -rf "$work"' EXIT
  curl --fail --silent --show-error --location --connect-timeout 10 --speed-limit 1024 --speed-time 20 --max-time 600 --retry 2 \
    --output "$work/archive" "$3" || return 1
  sum=$(sha256sum <"$work/archive")
  if [[ ${sum%% *} != "$2" ]]; then
    log "$3 must have the SHA-256 $2, got ${sum%% *}"
    return 1
  fi
  tar --extract --gzip --to-stdout --wildcards --file "$work/archive" '*/bin/node' >"$work/node" \
    && install -D -m 0755 "$work/node" "$root/node.new" && sync "$root/node.new" && mv "$root/node.new" "$root/node"
)

# Installs Node and prints its path: install_node DIRECTORY [ARCHITECTURE SHA256 URL]…
install_node() {
  local library
  # A host of your own may need a proxy, and keeps a list of the packages that came with its node.
  if [[ -e $NODE_LIBRARIES/inventory.sh ]]; then
    # shellcheck source=/dev/null
    for library in node inventory place; do source "$NODE_LIBRARIES/$library.sh"; done
    node_lock
  fi
  # A master may get the launcher and the router at the same time, so the package may have come meanwhile.
  install_package || true
  if find_node "$1"; then return; fi
  if download_node "$@" && find_node "$1"; then return; fi
  log "this host lacks Node 12.22 or newer, and could not get it; install the package nodejs, or put node into /usr/local/bin," \
    "and deploy again"
  return 1
}
