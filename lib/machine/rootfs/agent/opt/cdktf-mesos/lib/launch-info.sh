# shellcheck shell=bash
# shellcheck disable=SC2016,SC2034,SC2154 # jq expands its own variables; those of bash are for the other steps
# Reads and changes `info`, the JSON with which Mesos starts a task. Sourced by mesos-containerizer; holds functions.
#
# https://github.com/apache/mesos/blob/1.11.0/include/mesos/slave/containerizer.proto (ContainerLaunchInfo)

# The task's variables CDKTF_MESOS_NAME, by NAME.
declare -A settings=()
root='' memory='' program='' is_shell='' directory='' search_path=''
info_filter=. info_options=()

# Sets `settings`, `root` (the folder with the container's files), `memory` (its control group, if it sees one), `program` or
# `is_shell`, `directory` (the image's working directory; Mesos takes the sandbox for none) and `search_path`.
read_launch_info() {
  local assignments
  assignments=$(jq --raw-output '
    def variable($name): [.environment.variables[]? | select(.name == $name).value][-1];
    (.environment.variables[]? | select(.name | test("\\ACDKTF_MESOS_[A-Z0-9_]+\\z")) | @sh "settings[\(.name[12:])]=\(.value // "")"),
    @sh "root=\(.rootfs) program=\(.command.value) is_shell=\(.command.shell != false)",
    @sh "directory=\(if .working_directory == variable("MESOS_SANDBOX") then "/" else .working_directory end)",
    @sh "search_path=\(variable("PATH") // "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin")",
    @sh "memory=\([.mounts[]? | select(.target | endswith("sys/fs/cgroup")).source][-1] // "")"' <<<"$info")
  eval "$assignments"
}

# Notes a change: change_launch_info FILTER [OPTION…], with options of jq such as `--arg NAME VALUE`. All changes share one run of jq,
# which is slow to start, so each NAME must be unique. Other users of the machine can read the values.
change_launch_info() {
  info_filter+=" | ($1)"
  info_options+=("${@:2}")
}

# Makes the changes, and removes the settings. The result is in a variable, as from the agent, because it holds secrets.
export_launch_info() {
  change_launch_info '.environment.variables |= map(select(.name | startswith("CDKTF_MESOS_") or startswith("cdktf-mesos ") | not))'
  MESOS_CONTAINERIZER_LAUNCH_INFO=$(jq --compact-output "${info_options[@]}" "$info_filter" <<<"$info")
  export MESOS_CONTAINERIZER_LAUNCH_INFO
}
