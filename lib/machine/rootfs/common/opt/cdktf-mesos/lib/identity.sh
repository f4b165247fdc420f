# shellcheck shell=bash
# The values by which machines compare their Mesos, Weave and ZooKeeper. It needs no other file, so a deploy can send it to any machine.

# The checksum of the programs in an unpacked image, from wherever it has come. Weave's router writes only to other folders.
image_identity() (
  cd "$1" && { find bin home lib sbin usr -type f -print0 2>/dev/null || true; } | LC_ALL=C sort --zero-terminated \
    | xargs --null --no-run-if-empty sha256sum | sha256sum | cut -c -64
)

# Prints the checksum of Weave's programs, or the version of a package; nothing for a program that no package has installed.
artifact_identity() {
  local file package
  case $1 in
    weaveImages)
      image_identity /opt/weave
      return
      ;;
    mesos) file=$(command -v mesos-master || command -v mesos-agent) || return 0 ;;
    zooKeeper) file=/usr/share/zookeeper/bin/zkServer.sh ;;
  esac
  package=$(dpkg-query --search "$(readlink --canonicalize "$file")" 2>/dev/null) || return 0
  dpkg-query --show --showformat='${Version}\n' "${package%%:*}"
}
