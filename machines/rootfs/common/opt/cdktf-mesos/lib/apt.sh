# shellcheck shell=bash
# shellcheck disable=SC2034 # apt_ran is for install-node, and apt_wrong and apt_pin for download.sh
# Installs packages with apt. The reason for a failure is in apt_reason. Sourced after node.sh.

apt_reason=
apt_updated=
apt_told=
apt_output=
# apt's reason if a signed repository has failed its verification.
apt_wrong=
apt_ran=
# The URL and the checksum of the package that a signed repository has delivered.
apt_pin=

# Another program of the image may be at work with dpkg or the indexes: it is waited for. apt itself waits only for dpkg.
#
# The rest saves time. install-node waits for the disk once, not after each file, and starts new services, for which each package
# would make systemd reload all units. Nobody needs manual pages, or advice on restarts.
#
# correct-inventory recognizes our runs in apt's log by the first two options.
apt_run() {
  local log status end=$((SECONDS + 300))
  apt_ran=1
  log=$(node_temporary)
  while :; do
    status=0
    LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 SYSTEMD_OFFLINE=1 apt-get --quiet=2 --option DPkg::Lock::Timeout=300 \
      --option DPkg::Options::=--force-unsafe-io --option DPkg::Options::=--path-exclude=/usr/share/man/* \
      "${PLACE_APT_OPTIONS[@]}" "$@" </dev/null >"$log" 2>&1 || status=$?
    if ((status == 0 || SECONDS >= end)) || ! grep -q '^E: Could not get lock' "$log"; then break; fi
    sleep 2
  done
  if ((status > 0)); then
    # the last that names something
    apt_reason=$(grep -E '^(E|W|Err)' "$log" | grep -vE '^E: (Some index files|Unable to fetch some)' | tail -n 1) || true
    # a repeated failure is logged once
    if [[ $apt_reason != "$apt_told" ]]; then cat "$log" >&2; fi
    apt_told=$apt_reason
  fi
  apt_output=$(<"$log")
  rm "$log"
  return "$status"
}

missing_packages() { # PACKAGE…
  local package
  for package; do
    # Ubuntu 24.04 has given libraries whose time is of 64 bits another name
    [[ $(dpkg-query --show --showformat='${Status} ' "$package" "${package}t64" 2>/dev/null) == *' installed '* ]] || echo "$package"
  done
}

# An index that cannot be had is no failure yet: what is wanted may be known already.
apt_install() {
  local update_reason=
  if [[ -z $apt_updated ]]; then
    if apt_run --error-on=any update; then apt_updated=1; else update_reason=$apt_reason; fi
  fi
  if apt_run install --yes --no-install-recommends "$@"; then return; fi
  apt_reason=${update_reason:-$apt_reason}
  return 1
}

# Code names of the systems whose packages this one can install, the best first: CODENAMES of lib/contracts/artifact-route.ts.
system_codenames() (
  # shellcheck source=/dev/null
  source /etc/os-release
  case $VERSION_CODENAME in
    trixie | resolute) echo "$VERSION_CODENAME noble" ;;
    bookworm) echo bookworm jammy ;;
    *) echo "$VERSION_CODENAME" ;;
  esac
)

# Installs the first of some versions that a signed repository has: apt_install_from URL KEY_FILE PACKAGE VERSIONS
apt_install_from() {
  local codename reasons=
  for codename in $(system_codenames); do
    apt_install_for "$codename" "$@" && return
    reasons+=${reasons:+; for $codename: }$apt_reason
    [[ -z $apt_wrong ]] || break
  done
  apt_reason=$reasons
  return 1
}

# The repository is not left behind: a key that expires, or a host that goes away, must not spoil the machine's own updates.
apt_install_for() {
  local codename=$1 url=$2 package wanted version status=1 errors='E: |W: .*(GPG|PGP)' list=/etc/apt/sources.list.d/cdktf-mesos.list
  [[ $url == */ ]] || url+=/$codename
  echo "deb [arch=amd64 signed-by=$3 check-valid-until=no] $url $codename main" >"$list"
  read -r -a wanted <<<"$5"
  # The next source may work. If none does, the error has all reasons. With a command of ours, apt 3 does not verify with sqv.
  if apt_run --error-on=any --option "Dir::Etc::sourcelist=$list" --option Dir::Etc::sourceparts=- --option APT::Get::List-Cleanup=0 \
    --option "APT::Key::GPGVCommand=$NODE_ROOT/bin/verify-signature" update 2>/dev/null; then
    errors='E: Failed to fetch'
    for version in "${wanted[@]:-}"; do
      package=$4${version:+=$version}
      apt_run install --yes --no-install-recommends "$package" && status=0
      [[ $status != 0 && $apt_reason == *Version*'not found' ]] || break
    done
  fi
  if ((status == 0)); then
    # In another folder, because apt prints nothing for a file that is there.
    apt_pin=$(cd /proc && apt-get download --print-uris --option Acquire::ForceHash=SHA256 "$package" | sed -n "s/^'\(.*\)' .* SHA256:/\1 /p")
  else
    # Each error counts as a failed verification, unless it is known to mean a missing source, a missing signature, that of another key or
    # an apt that has not asked verify-signature, or only sums others up.
    apt_wrong=$(grep -E "^($errors)" <<<"$apt_output" | grep -m 1 -ivE "NO_PUBKEY|EXPKEYSIG|NOSPLIT|Release file|is not signed|Some index|\
fetch \S+  ([45][0-9]{2} |.*(resolv|connect|certificate|handshake|proxy|from server|No such file))") || true
  fi
  rm "$list"
  return "$status"
}

# Fingerprint and validity of each primary key of a file.
apt_keys() {
  local home
  home=$(mktemp --directory)
  gpg --homedir "$home" --batch --show-keys --with-colons "$1" 2>/dev/null \
    | awk -F : '$1 == "pub" { key = ":" $2 } $1 == "fpr" && key { print $10 key; key = "" }'
  rm -r "$home"
}

# Makes a package that stands in for what ZooKeeper's asks for and its server never loads: a Java with a desktop, certificates for
# Java, and the web server of the interface that zoo.cfg turns off.
apt_headless_java() {
  local directory
  directory=$(mktemp --directory)
  mkdir "$directory/DEBIAN"
  cat >"$directory/DEBIAN/control" <<'CONTROL'
Package: cdktf-mesos-headless-java
Version: 1
Architecture: all
Maintainer: cdktf-mesos
Depends: default-jre-headless
Provides: default-jre, ca-certificates-java (= 20990101), libjetty9-extra-java, libjetty9-java
Description: default-jre-headless for zookeeper
CONTROL
  dpkg-deb --build "$directory" "$1" >/dev/null
  rm -r "$directory"
}
