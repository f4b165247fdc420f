# shellcheck shell=bash
# shellcheck disable=SC2154 # launch-info.sh sets them
# Adds the lines in CDKTF_MESOS_EXTRA_HOSTS, which commas separate, to the container's /etc/hosts. Sourced by mesos-containerizer.

# Mounts a longer copy from the sandbox, because the file of a task on the agent's network is the agent's own.
add_extra_hosts() {
  [[ -n ${settings[EXTRA_HOSTS]:-} ]] || return 0
  (
    open_in_root hosts "$root" /etc/hosts file
    umask 022
    { awk 1 "$hosts" && printf '%s\n' "${settings[EXTRA_HOSTS]//,/$'\n'}"; } >.hosts
    mount --no-canonicalize --bind "$PWD/.hosts" "$hosts"
  )
}
