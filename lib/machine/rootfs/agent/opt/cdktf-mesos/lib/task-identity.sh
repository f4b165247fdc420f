# shellcheck shell=bash
# shellcheck disable=SC2016,SC2154 # jq expands its own variables; those of bash are shared with the other steps
# Gives a container its host name, HOSTNAME and /.dockerenv. Sourced by mesos-containerizer, in the task's sandbox; holds functions.
#
# The settings come from container-info.ts in the library.

prepare_identity() {
  (open_in_root marker "$root" /.dockerenv file) 2>/dev/null || true
  if [[ -n ${settings[OWN_NETWORK]:-} && $PWD =~ /executors/([a-z][a-z0-9-]*)-([0-9]+)-[0-9]{14}/runs/ ]]; then
    name_replica "${BASH_REMATCH[@]:1}"
  fi
  # As in Docker, the image and the task may set another value.
  change_launch_info '.environment.variables |=
    if any(.name == "HOSTNAME") then . else . + [{name: "HOSTNAME", type: "VALUE", value: $host}] end' --arg host "$(</proc/sys/kernel/hostname)"
}

# All replicas share one definition, so Mesos has given them the same name: name_replica SERVICE NUMBER
name_replica() (
  local given name first=${settings[NUMBERED_FROM]:-}
  given=$(</proc/sys/kernel/hostname) name=$given
  # The container of `run` is no replica.
  [[ $given != cdktf-mesos-run ]] || return 0
  if [[ $first =~ ^[0-9]$ ]] && (($2 >= first)); then name=${1:0:58}-$2; fi
  hostname "$name"
  umask 022
  open_in_root hosts "$root" /etc/hosts file
  awk -v given="$given" -v name="$name" -v container="${settings[CONTAINER_NAME]:-$1}-$2" '
    $2 == given { $2 = name (name == given ? "" : " " given) (name == container ? "" : " " container) } 1' "$hosts" >.replica-hosts
  mount --no-canonicalize --bind "$PWD/.replica-hosts" "$hosts"
  open_in_root hostname "$root" /etc/hostname file
  echo "$name" >.hostname
  mount --no-canonicalize --bind "$PWD/.hostname" "$hostname"
)
