# shellcheck shell=bash
# shellcheck disable=SC2016,SC2034,SC2154 # jq expands its own variables; those of bash are shared with the other steps
# Finds the user of a task in its image, and has Mesos start the task as that user. Sourced by mesos-containerizer; holds functions.

# Prints the path of the image's file passwd or group. Images built by Nix have links there.
file_of() {
  path_in_root "$root" "/etc/$1"
}

# Prints the line of the image for a user or group, by name or number: entry passwd|group KEY. Numbers need none.
entry() {
  awk -F : -v key="$2" '$1 == key || $3 == key { print; found = 1; exit } END { exit !found }' "$(file_of "$1")" \
    2>/dev/null </dev/null && return
  if [[ $2 =~ ^[0-9]+$ ]]; then
    echo "user-$2:x:$2:0::/:"
  else
    echo "the image has no '$2' in /etc/$1" >&2
    return 1
  fi
}

# Sets `uid`, `gid`, `user_name`, and `rights`: the words that go before Mesos' program.
prepare_user() {
  local user=${settings[USER]:-${settings[IMAGE_USER]:-0}} line home groups
  line=$(entry passwd "${user%%:*}")
  IFS=: read -r user_name _ uid gid _ home _ <<<"$line"
  groups=$(file_of group)
  if [[ $user == *:?* ]]; then
    line=$(entry group "${user#*:}")
    IFS=: read -r _ _ gid _ <<<"$line"
    groups=/dev/null
  fi
  # bash would run commands in a number, and these may come from the image.
  [[ $uid:$gid =~ ^[0-9]+:[0-9]+$ ]] || {
    echo "the image must have numbers for '$user' in /etc/passwd and /etc/group, got '$uid' and '$gid'" >&2
    exit 1
  }
  change_launch_info '.environment.variables |= if any(.name == "HOME") then . else . + [{name: "HOME", type: "VALUE", value: $home}] end' \
    --arg home "${home:-/}"
  rights=()
  ((uid > 0)) || return 0

  chown "$uid:$gid" . /dev/stdout /dev/stderr
  # Mesos looks users up on the machine.
  echo "$user_name:x:$uid:$gid::/:" >.passwd
  mount --bind .passwd /etc/passwd
  rm .passwd
  if [[ -e $groups ]]; then mount --bind "$groups" /etc/group; fi
  # Under Docker, every user may listen at ports below 1024.
  change_launch_info '.user = $user | .effective_capabilities.capabilities = ["NET_BIND_SERVICE"]' --arg user "$user_name"
  # Mesos reduces the rights after it has changed the user. On a machine without all of Linux' rights, such as a container, it then still
  # needs some of root, which this leaves it until then.
  rights=(setpriv --securebits=+no_setuid_fixup)
}
