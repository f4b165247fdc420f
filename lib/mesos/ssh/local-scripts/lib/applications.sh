# shellcheck shell=bash
# Updates the services of an application as a whole; launcher/updates has the rules. Sourced; holds functions.
#
# MESOS_APPLICATION has the application's name, a word for this deploy, and SERVICE=VERSION for each service. It is empty for other tasks.

# shellcheck source=masters.sh
source "${BASH_SOURCE[0]%/*}/masters.sh"

# Runs a command on all masters, and adds their answers to a file. Another stack may have installed a launcher that lacks it.
tell_masters() { # COMMAND ARGUMENTS FILE
  # With definitions, this waits for a master that is rebooting.
  DEFINITIONS=- ask_everywhere "if [ -x $root/$1 ]; then sudo $root/$1 $2; fi" "$3"
}

# Has the masters repeat the updates that an earlier deploy has undone, and waits for some of them.
begin_update() { # NAME AWAITED_SERVICES
  local word service timeout
  if [[ -z ${MESOS_APPLICATION:-} ]]; then return; fi
  tell_masters begin-update "$1 $MESOS_APPLICATION" "$scratch/repeated"
  while read -r word service timeout <&3; do
    if [[ $word != repeated || " $2 " != *" $service "* ]]; then continue; fi
    echo "$service was rolled back by the last deploy, and gets its new version again" >&2
    await_quietly "$service" "$timeout" || give_up "$service" $?
  done 3< <(sort -u "$scratch/repeated")
}

# Rolls back the other services that this deploy has updated. It does not wait for them.
fail_update() { # NAME
  local application deploy
  if [[ -z ${MESOS_APPLICATION:-} ]]; then return; fi
  read -r application deploy _ <<<"$MESOS_APPLICATION"
  SSH_TIMEOUT_SEC=0 tell_masters fail-update "$1 $application $deploy" "$scratch/outcomes" \
    || echo "$1: a master may still want the new version of the other services; deploy a good version soon" >&2
}

# Waits for those services, and says what runs.
report_update() { # NAME
  local word service rest
  if [[ ! -s $scratch/outcomes ]]; then return; fi
  while read -r word service rest <&3; do
    if [[ $word == stays ]]; then
      echo "$1: $service keeps its new version, because $rest" >&2
    elif await_quietly "$service" "$rest"; then
      echo "$1: $service runs its previous version again, until the next deploy" >&2
    else
      echo "$1: $service does not start in its previous version; the masters keep trying it" >&2
    fi
  done 3< <(sort -u "$scratch/outcomes")
  if grep -q '^stays ' "$scratch/outcomes"; then
    echo "$1: fix the new version and deploy again; undo your edit only if the old code works with the data as it is now" >&2
  fi
}

# Keeps the image of a failed step out of later rollbacks, also outside an application.
note_failure() { # JOB | SERVICE GENERATION
  SSH_TIMEOUT_SEC=0 tell_masters note-failure "$*" /dev/null || true
}

# Exits after a step that has failed. A lost connection is no reason for a rollback.
give_up() { # NAME STATUS
  if (($2 == 1)); then fail_update "$1" && report_update "$1"; fi
  exit "$2"
}

# The leading master waits, because only it sees why a task does not start.
await_quietly() { # NAME TIMEOUT_SEC
  local status=0
  if ((${#masters[@]} > 1)); then install_everywhere true || true; fi
  ask_any "sudo $root/wait-service $1 $2" "${masters[@]}" 2>"$scratch/awaited" || status=$?
  if ((status != 0)); then cat "$scratch/awaited" >&2; fi
  return "$status"
}
