# shellcheck shell=bash
# A rehearsal's `ssh`, `scp`, `sftp` and `ssh-keyscan`: they run the real ones, which reach the rehearsal's machines
# only, with the rehearsal's keys. Sourced after enter.sh.

: "${DIAL_PORT:?}"

# shellcheck disable=SC2016 # expanded by the shell that ssh starts
# Connects ssh to a port of a machine through the rehearsal. Ports that ssh forwards stay ports of the host. After a refused login, a cat
# outlives ssh, and must not keep its caller waiting for errors.
CONNECT='exec 3<>/dev/tcp/127.0.0.1/'$DIAL_PORT' 4<&0 || exit; exec 2>/dev/null; echo "$0 $1" >&3; cat <&4 >&3 & cat <&3; kill "$!"'

# Whether ssh must connect through another host or program.
has_proxy() {
  local argument
  for argument; do
    case $argument in
      -J* | *[Pp][Rr][Oo][Xx][Yy][CcJj]*) return 0 ;;
    esac
  done
  return 1
}

main() {
  case ${PROGRAM##*/} in
    scp | sftp) exec "$PROGRAM" -S "$OWN_PROGRAMS/ssh" "$@" ;;
    ssh-keyscan) exec "${ENTER[@]}" "${IN_FOLDER[@]}" "$PROGRAM" "$@" ;;
  esac
  # -G connects to nothing, and must not print our proxy as a setting of the user
  if [[ ${1:-} == -G ]]; then exec "${ENTER[@]}" "${IN_FOLDER[@]}" "$PROGRAM" "$@"; fi
  # a proxy connects in the sandbox's network, where only machines answer
  if has_proxy "$@"; then exec "${ENTER[@]}" "${IN_FOLDER[@]}" "$PROGRAM" "$@"; fi
  exec "${ENTER_MOUNTS[@]}" "${IN_FOLDER[@]}" "$PROGRAM" -o "ProxyCommand=bash -c '$CONNECT' %h %p" "$@"
}

main "$@"
