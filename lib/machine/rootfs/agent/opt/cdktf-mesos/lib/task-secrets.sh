# shellcheck shell=bash
# shellcheck disable=SC2016 # jq expands its own variables
# Keeps a task's secrets out of arguments, which every account of the machine can read. Sourced by mesos-containerizer; holds functions.
#
# The executor would have them in --task_environment and --task_command, and pass them on in --launch_info. It has them in its environment
# too, which only root can read, and which health checks need. So that becomes their only way to the task.
# https://github.com/apache/mesos/blob/1.11.0/src/launcher/executor.cpp

# Runs a program without the task's variables.
run_clean() {
  /usr/bin/env -i PATH=/usr/bin:/bin:/usr/local/bin "$@"
}

# Changes the arguments with which the agent starts an executor. A variable without a value keeps it from passing on its own. Without
# --task_command, it would pass on the command of the definition, which includes the secrets.
hide_secrets() {
  local folder=$MESOS_CONTAINERIZER_RUNTIME_DIRECTORY
  (umask 077 && run_clean "${BASH_SOURCE[0]%/*}/../images/bin/task-command" <"$folder/config" >"$folder/task-command")
  [[ -s $folder/task-command ]] || return 0
  MESOS_CONTAINERIZER_LAUNCH_INFO=$(run_clean jq --compact-output --arg file "$folder/task-command" --slurpfile own "$folder/task-command" '
    def change($flag; filter): map(if startswith($flag) then $flag + (ltrimstr($flag) | fromjson | filter | tojson) else . end);
    ($own[0].environment.variables | map({key: .name, value: .type}) | from_entries) as $types
    | .command.arguments |= (
      change("--task_environment="; .variables |= map(if $types[.name] == "SECRET" then {name, type: "VALUE"} else . end))
      | change("--task_command="; del(.environment.variables[].secret))
      | if any(startswith("--task_command=")) then . else . + ["--task_command=file://\($file)"] end)' <<<"$MESOS_CONTAINERIZER_LAUNCH_INFO")
}

# Gives those variables in `info` their values. They come from the environment as this process got it, since bash changes some names.
restore_secrets() {
  info=$(run_clean jq --compact-output --rawfile own "/proc/$$/environ" '
    ($own | split("\u0000") | map(select(. != "") | split("=") | {key: .[0], value: (.[1:] | join("="))}) | from_entries) as $values
    | .environment.variables |= map(.value = (.value // $values[.name] // error("the executor lacks the secret \(.name)")))' <<<"$info")
}

# Starts the server for the task's IAM role, and adds its address and token to `info`.
add_role() {
  local variables
  variables=$(run_clean /opt/cdktf-mesos/bin/serve-role)
  info=$(run_clean jq --compact-output --rawfile lines /dev/fd/3 '
    reduce ($lines | scan(".+") | split("=")) as [$name, $value] (.;
      .environment.variables |= map(select(.name != $name)) + [{name: $name, type: "VALUE", value: $value}])' <<<"$info" 3<<<"$variables")
}

# Runs Mesos' program with `info` in a variable, in place of the argument: launch_privately PROGRAM ARGUMENT…
launch_privately() {
  local word words=()
  for word; do if [[ $word != --launch_info=* ]]; then words+=("$word"); fi; done
  MESOS_CONTAINERIZER_LAUNCH_INFO=$info exec "${words[@]}"
}
