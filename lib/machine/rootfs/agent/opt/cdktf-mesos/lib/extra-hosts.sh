# shellcheck shell=bash
# shellcheck disable=SC2154 # launch-info.sh sets them
# Adds lines to the container's /etc/hosts: those in CDKTF_MESOS_EXTRA_HOSTS, which commas separate, and the task's own names. Sourced by
# mesos-containerizer, in the task's sandbox.

# Programs bind to their own name, so for them it must not be the fixed address of their service.
own_host() {
  local service agent
  [[ -s /run/cdktf-mesos-names/fixed && $PWD =~ /executors/([a-z][a-z0-9-]*)-[0-9]+-[0-9]{14}/runs/ ]] || return 0
  service=${BASH_REMATCH[1]}
  grep --quiet "^$service " /run/cdktf-mesos-names/fixed || return 0
  agent=$(sed -n 's/^NODE_ADDRESS="\(.*\)"$/\1/p' /etc/cdktf-mesos/facts.env)
  [[ $(ip -4 route get "$agent") =~ \ src\ ([0-9.]+) ]] || return 0
  echo "${BASH_REMATCH[1]} $service $service.mesos-executeinstance.weave.local"
}

# Mounts a longer copy from the sandbox, because the file of a task on the agent's network is the agent's own.
add_extra_hosts() {
  local lines=${settings[EXTRA_HOSTS]:-} own
  own=$(own_host)
  lines+=${own:+${lines:+,}$own}
  [[ -n $lines ]] || return 0
  (
    open_in_root hosts "$root" /etc/hosts file
    umask 022
    # If two lines had the host name, `hostname -i` would print the address twice.
    awk '{ if (own != "" && $0 == own && seen[$1, $2]) $0 = $1 " " $3; for (i = 2; i <= NF; i++) seen[$1, $i] = 1 } 1' own="$own" \
      "$hosts" - <<<"${lines//,/$'\n'}" >.hosts
    mount --no-canonicalize --bind "$PWD/.hosts" "$hosts"
  )
}
