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

# The files that go with definitions: their extensions, and a line for each. They have secrets, so they must stay out of the environment.
attached_kinds='' attached_lines=''

# Sets these from ROUTES and SECRET_FILES, which has a line PATH "NAME" for each secret.
attach_files() {
  local secrets
  if [[ -n ${ROUTES:-} ]]; then attached_kinds=routes attached_lines=$ROUTES$'\n'; fi
  if [[ -z ${SECRET_FILES:-} ]]; then return; fi
  # An exported SHELLOPTS may have switched these on.
  set +o xtrace +o allexport
  export -n attached_lines ssh_input
  secrets=$(secret_members | tr -d '\r\n')
  attached_kinds+=' secrets' attached_lines+="{${secrets#,}}"$'\n'
}

# Prints the secrets as members of a JSON object, each after a comma.
secret_members() {
  local path name
  while read -r path name; do
    printf ',%s:"' "$name"
    base64 <"$path" || {
      echo "the secret $name cannot be read; run the synth as the same user and on the same computer as the deploy" >&2
      return 1
    }
    printf '"'
  done <<<"$SECRET_FILES"
}

# Uploads DEFINITIONS and those files to all masters at once, unless Terraform has uploaded them. If that fails on one, none may install them.
upload_everywhere() { # NAME
  local machine uploading=() pid failed=0 ssh_input=${DEFINITIONS:-}
  if [[ -z $ssh_input ]]; then return; fi
  unset DEFINITIONS
  ssh_input=$attached_lines$ssh_input
  for machine in "${masters[@]}"; do
    ask_patiently "$machine" "$(upload_command "$1")" &
    uploading+=($!)
  done
  for pid in "${uploading[@]}"; do wait "$pid" || failed=1; done
  return "$failed"
}

# Prints the command that saves its input as the attached files and the definitions.
upload_command() { # NAME
  local file=.cdktf-mesos/$1${UPLOAD_SUFFIX:-} kind others=''
  printf 'umask 077; [ -d .cdktf-mesos ] || mkdir -p .cdktf-mesos; '
  for kind in $attached_kinds; do
    printf '%s' "IFS= read -r line && printf %s \"\$line\" >$file.$kind && "
    others+=" $file.$kind"
  done
  # A loss of power could leave only the first replicas of a service, and the installation would stop the others.
  printf '%s' "cat >$file.json && exec sync $file.json$others"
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

# Prints the options that follow the arguments of a command of the launcher, each after a blank.
deploy_options() {
  printf ' %s' ${DEPLOY_OPTIONS:+"${DEPLOY_OPTIONS# }"} "$FORMAT_OPTION"
}

# Adds the digest of a task's tag to DEPLOY_OPTIONS, so that a master that is new, or has missed a pull, installs the same as the others.
# MESOS_PINS has a word NAME=PINS for each task to which the command cdktf-mesos gives another digest.
add_pin_options() { # NAME FILE_WITH_ANSWERS
  local newest given=" $1=([a-z0-9.:,]+) "
  if [[ " ${MESOS_PINS:-} " =~ $given ]]; then DEPLOY_OPTIONS+=" --pull=${BASH_REMATCH[1]}"; fi
  if ((${#masters[@]} > 1)) && newest=$(grep -Ex 'pin [0-9]{14} [a-z0-9.:]+' "$2" | LC_ALL=C sort | tail -n 1); then
    DEPLOY_OPTIONS+=" --pin=${newest##* }"
  fi
}

# Prints text for sh that asks a master for that digest.
pin_question() { # NAME
  echo "sudo $root/current-pin $1"
}

# Runs a command on all masters at once, and adds their answers to a file.
ask_everywhere() { # COMMAND FILE
  local ask=ask_machine machine asking=() pid failed=0
  # Unless Terraform has just uploaded the definitions, this is the first step that needs the masters.
  if [[ -n ${DEFINITIONS:-} ]]; then ask=ask_patiently; fi
  for machine in "${masters[@]}"; do
    "$ask" "$machine" "$1" >>"$2" &
    asking+=($!)
  done
  for pid in "${asking[@]}"; do wait "$pid" || failed=1; done
  return "$failed"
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

# Runs upload-files for the uploads that the service or job mounts, if there are any.
with_uploads() { # ensure|undo
  if [[ -z ${MESOS_UPLOADS:-} ]]; then return; fi
  # shellcheck disable=SC2086 # paths without blanks
  SSH_HOSTS=$MESOS_UPLOADS_HOST SSH_BASTION=$LOGINS_BASTION bash "${BASH_SOURCE[0]%/*}/../bin/upload-files" "$1" $MESOS_UPLOADS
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
