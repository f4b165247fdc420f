# shellcheck shell=bash
# Updates the services of an application as a whole; launcher/updates has the rules. Sourced; holds functions.
#
# MESOS_APPLICATION has the application's name, a word for this deploy, and SERVICE=VERSION for each service. It is empty for other tasks.
# MESOS_STARTED names the services whose start is enough for this step. It may include the step's own.

# shellcheck source=masters.sh
source "${BASH_SOURCE[0]%/*}/masters.sh"

# Exit code of `wait-service --started` for a service that runs, and is not healthy yet.
readonly ONLY_STARTED=5

# Runs a command on all masters, and adds their answers to a file.
tell_masters() { # COMMAND ARGUMENTS FILE [NEXT_COMMAND]
  # With definitions, this waits for a master that is rebooting.
  DEFINITIONS=- ask_everywhere "sudo $root/$1 $2${4:+ && $4}" "$3"
}

# Prints the option of wait-service for such a service.
started_option() { # NAME
  if [[ " ${MESOS_STARTED:-} " == *" $1 "* ]]; then echo ' --started'; fi
}

# Leaves the wait for the health of a service to the steps that need it, and to the last one.
defer_wait() { # NAME TIMEOUT_SEC
  tell_masters defer-wait "$1 ${MESOS_APPLICATION%% *} $2" /dev/null
}

# Asks the masters to repeat the updates that an earlier deploy has undone. Waits for some of those, and of the deferred ones.
# A question in the same session saves two round trips. Its answers are in $scratch/repeated too.
begin_update() { # NAME AWAITED_SERVICES [QUESTION]
  local word service timeout option status
  if [[ -z ${MESOS_APPLICATION:-} ]]; then return; fi
  tell_masters begin-update "$1 $MESOS_APPLICATION $FORMAT_OPTION" "$scratch/repeated" "${3:-}"
  while read -r word service timeout <&3; do
    if [[ ($word != repeated && $word != deferred) || " $2 " != *" $service "* ]]; then continue; fi
    option=$(started_option "$service")
    if [[ $word == repeated ]]; then
      echo "$service was rolled back by the last deploy, and gets its new version again" >&2
    elif [[ -z $option ]]; then
      echo "waiting until $service is healthy" >&2
    else
      echo "waiting until $service has started" >&2
    fi
    await_quietly "$service" "$timeout$option" || {
      status=$?
      # The command `deploy` reads this line, and reports the service instead of this step.
      if [[ $word == deferred ]]; then echo "failed-dependency=$service" >&2; fi
      give_up "$service" "$status"
    }
    grep 'warning: ' "$scratch/awaited" >&2 || true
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
  if ((status == ONLY_STARTED)); then return 0; fi
  if ((status != 0)); then cat "$scratch/awaited" >&2; fi
  return "$status"
}
