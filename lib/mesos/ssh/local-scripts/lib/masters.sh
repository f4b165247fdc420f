# shellcheck shell=bash
# Runs scripts of the launcher on the masters, also while some of them reboot. Sourced; holds functions, constants and variables.

# shellcheck source=format.sh
source "${BASH_SOURCE[0]%/*}/format.sh"
# shellcheck source=private-key.sh
source "${BASH_SOURCE[0]%/*}/private-key.sh"
# shellcheck source=host-keys.sh
source "${BASH_SOURCE[0]%/*}/host-keys.sh"
# shellcheck source=ssh.sh
source "${BASH_SOURCE[0]%/*}/ssh.sh"

: "${SSH_HOSTS:?}" "${LAUNCHER_ROOT:?}"

# Exit code of a master that has installed them and does not lead.
readonly FOLLOWS=3

# Exit code if a master shows another host key. Another try would not help.
readonly HOST_KEY_REFUSED=4

# How often masters that went away are asked, and the pause in between: long enough for a reboot.
readonly TRIES=20 PAUSE_SEC=10

# Runs a command on a master; says why it could not.
ask() { # HOST NAME COMMAND
  local status=0 said=$scratch/said.$2.$1 reason
  ssh_again "$@" || status=$?
  if host_key_refused "$said"; then
    host_key_explain "$said" >&2
    status=$HOST_KEY_REFUSED
  elif ((status == SSH_COULD_NOT_CONNECT)); then
    reason=$(tail -n 1 "$said" | tr -d '\r')
    echo "$2 could not be reached at $1: ${reason:-the connection broke}" >&2
  elif ((status == LOGIN_SHELL_RAN_NOTHING)); then
    cat "$said" >&2
  fi
  return "$status"
}

# Runs a command on a master, which is given as HOST/NAME.
ask_machine() { # MACHINE COMMAND
  ask "${1%%/*}" "${1#*/}" "$2"
}

# Whether an exit code means that the master or the connection went away, as at a reboot.
was_lost() { # STATUS
  (($1 > 128 && $1 != LOGIN_SHELL_RAN_NOTHING))
}

# Runs a command on the first of some masters that stays long enough. It tries them in turn, as they may be rebooting.
ask_any() { # COMMAND MACHINE…
  local command=$1 machines=("${@:2}") try status
  for ((try = 0; try < TRIES; try++)); do
    if ((try > 0)); then
      echo "trying again in $PAUSE_SEC s, as a master may be rebooting" >&2
      sleep "$PAUSE_SEC"
    fi
    status=0
    ask_machine "${machines[try % ${#machines[@]}]}" "$command" || status=$?
    if ! was_lost "$status"; then break; fi
  done
  return "$status"
}

# Like Terraform's own uploads, it waits for a master that is rebooting.
ask_patiently() { # MACHINE COMMAND
  local status tries=0 told=$scratch/upload.${1#*/} last='' SSH_REFUSED_SEC=0 until=$((SECONDS + SSH_TIMEOUT_SEC))
  while :; do
    status=0
    ask_machine "$1" "$2" 2>"$told" || status=$?
    if [[ -s $told && $(<"$told") != "$last" ]]; then last=$(<"$told") && echo "$last" >&2; fi
    if ! was_lost "$status" || ((SECONDS >= until)); then return "$status"; fi
    kill -0 "${TERRAFORM_PID:-$PPID}" || return 1 # Terraform was killed
    tries=$((tries + 1))
    sleep "$((tries % 15 ? 2 : 31))" # some firewalls refuse all until there is a pause
  done
}

# Installs the definitions on all masters, and puts the leader first in $masters.
install_everywhere() { # COMMAND
  local machine installing=() status failed=0 order=()
  if ((${#masters[@]} == 1)); then
    ask_machine "${masters[0]}" "$1" || return 1
    return 0
  fi
  for machine in "${masters[@]}"; do
    ask_machine "$machine" "$1; sudo $root/is-leading || exit $FOLLOWS" &
    installing+=($!)
  done
  for machine in "${masters[@]}"; do
    status=0
    wait "${installing[0]}" || status=$?
    installing=("${installing[@]:1}")
    case $status in
      0) order=("$machine" ${order[@]+"${order[@]}"}) ;;
      "$FOLLOWS") order+=("$machine") ;;
      *) failed=1 ;;
    esac
  done
  if ((failed)); then return 1; fi
  masters=("${order[@]}")
}

# The launcher's scripts as a word of sh, the masters as HOST/NAME, and a folder for temporary files.
root='' masters=() scratch=''

# Sets these, and loads the private key. That starts the script again, so it needs the script's arguments.
masters_begin() {
  # shellcheck disable=SC2016 # expanded at the end
  on_exit 'rm -rf "$scratch"; private_key_release'
  root=$(shell_word "$LAUNCHER_ROOT/bin")
  read -r -a masters <<<"$SSH_HOSTS"
  logins_hold_keys "$@"
  # Terraform runs check-host-keys only before its own uploads.
  if [[ -n ${ONLY_DEFINITIONS:-} ]] && ! all_were_just_seen; then
    SSH_HOSTS=$LOGINS_HOSTS SSH_BASTION=$LOGINS_BASTION bash "${BASH_SOURCE[0]%/*}/../bin/check-host-keys"
  fi
  scratch=$(mktemp -d)
  sharing_begin
}
