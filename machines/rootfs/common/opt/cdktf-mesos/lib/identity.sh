# shellcheck shell=bash
# The values by which machines compare their Mesos, Weave and ZooKeeper. It needs no other file, so a deploy can send it to any machine.

# The checksum of the files and links in an unpacked image, without those that Weave's router, its unit or Docker adds.
image_identity() (
  local added='^\./((proc|sys|dev|run|tmp|host|var)/.*|etc/(hosts|hostname|mtab|resolv\.conf)|restart\.sentinel|\.dockerenv)$'
  cd "$1" && find . -regextype posix-extended -regex "$added" -prune -o -type l -printf '%p -> %l\n' -o -type f -exec sha256sum {} + \
    | LC_ALL=C sort | sha256sum | cut -c -64
)

# Prints the checksum of Weave's files, or the version of a package; nothing for a program that no package has installed.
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
