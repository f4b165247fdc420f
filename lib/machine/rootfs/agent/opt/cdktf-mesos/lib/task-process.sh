# shellcheck shell=bash
# shellcheck disable=SC2016,SC2154 # jq expands its own variables; those of bash are shared with the other steps
# Decides which program a task runs and where, and how it is stopped and checked. Sourced by mesos-containerizer; holds functions.
#
# The settings come from process-info.ts in the library, and those named IMAGE_… from image-settings.jq.

# A file system in memory that only this task's executor sees. task-rights.pl reads it.
readonly TASK_STATE=/run/cdktf-mesos-task

refuse() {
  echo "$1" >&2
  exit 1
}

# Secret words of a command come in variables CDKTF_MESOS_WORD_…, and the command has $(NAME) in their places.
insert_secret_words() {
  [[ $info == *'"$(CDKTF_MESOS_WORD_'* ]] || return 0
  info=$(jq --compact-output '
    ([.environment.variables[] | select(.name | startswith("CDKTF_MESOS_WORD_")) | {key: "$(\(.name))", value}] | from_entries) as $words
    | .command |= ((.value, .arguments[]?) |= ($words[.] // .))' <<<"$info")
}

# Mesos has put the arguments after the entrypoint, or after the first word of the image's command. Without any, it has kept the command.
replace_command() {
  local given=${settings[ARGS]:-} entrypoint=${settings[IMAGE_ENTRYPOINT]:-}
  [[ $given:$entrypoint =~ ^[0-9]+:[0-9]+$ ]] || return 0
  [[ $given:$entrypoint != 0:0 ]] || refuse "the image has no ENTRYPOINT; name a program in 'args', or leave 'args' out"
  if [[ $entrypoint == 0 ]]; then program=$(jq --raw-output '.command.arguments[1]' <<<"$info"); fi
  change_launch_info '.command |= (.arguments |= .[:$entrypoint] + .[length - $given:] | .value = .arguments[0])' \
    --argjson entrypoint "$entrypoint" --argjson given "$given"
}

# Mesos enters the folder with all the rights of root, so a link to /proc/1/root would lead out of the container.
choose_directory() {
  local wanted=${settings[WORKING_DIRECTORY]:-$directory}
  directory=$(path_in_root "$root" "/$wanted")
  directory=${directory#"$root"}
  if [[ $directory/ == /proc/?* || $directory/ == /dev/fd/* ]]; then
    refuse "the working directory must not be in /proc, got '$wanted'; correct 'workingDirectory'"
  fi
  change_launch_info '.working_directory = $directory' --arg directory "${directory:=/}"
}

# Mesos looks for the program in the working directory first, and takes a folder too. Docker only looks in PATH.
find_program() {
  local name=$program here folders folder found
  if [[ $is_shell == true ]]; then name='sh'; fi
  [[ $name != */* ]] || return 0
  here=$(path_in_root "$root" "$directory/$name" 2>/dev/null) || return 0
  [[ -e $here ]] || return 0
  IFS=: read -ra folders <<<"$search_path"
  for folder in "${folders[@]}"; do
    if [[ $folder != /* ]]; then folder=$directory/$folder; fi
    found=$(path_in_root "$root" "$folder/$name" 2>/dev/null) || continue
    [[ -f $found && -x $found ]] || continue
    change_launch_info '.command |= (if .shell then .arguments = ["sh", "-c", .value] else . end | .shell = false | .value = $program)' \
      --arg program "$folder/$name"
    return
  done
}

prepare_command() {
  replace_command
  choose_directory
  find_program
}

# Prints the number of the signal for the main process.
stop_signal() {
  local signal=${settings[STOP_SIGNAL]:-${settings[IMAGE_STOP_SIGNAL]:-TERM}} number
  if [[ $signal =~ ^[0-9]+$ ]]; then number=$signal; else number=$(kill -l -- "${signal^^}" 2>/dev/null) || true; fi
  if [[ ! $number =~ ^([1-9]|[1-5][0-9]|6[0-4])$ ]]; then
    echo "the image's STOPSIGNAL is no signal, so the task will get SIGTERM; set 'stopSignal'" >&2
    number=15
  fi
  echo "$number"
}

# Writes for task-rights.pl how the task runs, as texts that each end with NUL. Those of the image come last, as they may hold NUL.
save_settings() {
  local words=${settings[IMAGE_CHECK]:-[]} groups='' name
  if [[ ${settings[HEALTH_CHECK]:-} == image && $words == '[]' ]]; then
    refuse "the image has no HEALTHCHECK; use another 'healthCheck' than HealthCheck.fromImage"
  fi
  if ((uid > 0)); then groups=$(id --groups -- "$user_name"); fi
  mkdir -p "$TASK_STATE"
  mount --types tmpfs --options mode=700 tmpfs "$TASK_STATE"
  {
    printf '%s\0' "$root" "$uid" "$gid" "$groups"
    jq --join-output --arg all "$(setpriv --list-caps)" --argjson words "$words" '($all | ascii_upcase | split("\n")) as $all
      | (.bounding_capabilities.capabilities // $all | map(. as $name | $all | index($name) | values | tostring) | join(" ")),
        .working_directory, ($words | length), $words[], (.environment.variables[] | "\(.name)=\(.value)")
      | "\(.)\u0000"' <<<"$MESOS_CONTAINERIZER_LAUNCH_INFO"
    for name in "${!settings[@]}"; do
      if [[ $name == WORD_* || $name == INIT || $name == SECCOMP ]]; then printf '%s\0' "CDKTF_MESOS_$name=${settings[$name]}"; fi
    done
  } >"$TASK_STATE/settings"
}

# Runs the image's HEALTHCHECK in the background. The launcher reads its result in this file of the sandbox.
watch_health() {
  if [[ ${settings[IMAGE_CHECK]:-[]} == '[]' ]]; then
    echo none >image-health
    return
  fi
  echo starting >image-health
  # shellcheck disable=SC2086 # two numbers
  env -i PATH="$PATH" "$OWN/watch-health" ${settings[IMAGE_CHECK_SEC]:-30 30} 3>>image-health </dev/null &>/dev/null &
}

# Starts a task that sees only its own processes: start_isolated COMMAND…
start_isolated() {
  # These reap zombies themselves, and fail or warn unless they are process 1.
  if [[ $program == /init || ${program##*/} =~ ^(tini|tini-static|dumb-init|catatonit|s6-svscan|my_init)$ ]]; then settings[INIT]=none; fi
  save_settings
  if [[ -n ${CDKTF_MESOS_HELD:-} ]]; then exec perl -e sleep held "$OWN/run-attached" "$@"; fi
  if [[ ${settings[HEALTH_CHECK]:-} == watch ]]; then watch_health || true; fi
  exec "$OWN/supervise-task" "$(stop_signal)" own "$TASK_STATE/pid" "$@"
}

# Becomes the supervisor of the task: start_task COMMAND…
#
# For a check with a command, Mesos enters the mounts of this process. Its own kind of check must find the container there. Ours must find
# the agent, and enters the container by itself.
start_task() {
  if [[ -n ${settings[SECCOMP]:-} ]]; then set -- /usr/bin/perl "${BASH_SOURCE[0]%/*}/seccomp.pl" "$@"; fi
  if [[ -n ${settings[INIT]:-} ]]; then start_isolated "$@"; fi
  local supervise=("$OWN/supervise-task" "$(stop_signal)") unshare=(unshare --mount --cgroup --ipc)
  # The init of s6-overlay must have the process id 1. It keeps the /proc that is there, with other numbers: health checks with a command
  # enter the task's mounts, but not its process ids.
  if [[ $program == /init ]]; then supervise+=(first); else supervise+=(any); fi
  # The command `run` finds these arguments, and runs them with its own input and output.
  if [[ -n ${CDKTF_MESOS_HELD:-} ]]; then
    if [[ $program == /init ]]; then unshare+=(--pid --fork); fi
    exec perl -e sleep held "${unshare[@]}" "$@"
  fi
  [[ -n ${settings[HEALTH_CHECK]:-} ]] || exec "${unshare[@]}" "${supervise[@]}" '' "$@"
  save_settings
  exec "${supervise[@]}" "$TASK_STATE/pid" "${unshare[@]}" "$@"
}
