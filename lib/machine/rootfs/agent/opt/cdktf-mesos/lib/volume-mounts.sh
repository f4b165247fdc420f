# shellcheck shell=bash
# Mounts volumes where Mesos cannot, because it follows links: with a 'subPath', or one within another. Sourced after in-root.sh; holds
# functions. Other tasks can change the links in a volume at any time, so each mount is made between open folders.

# Each line of MOUNTS has the mode, the folder with the data, the folder within that, and the path, with tabs between; outer ones first.
# Take it from this process's own environment, which has the variables of the definition, but not those of the image.
mount_volumes() ( # ROOT MOUNTS
  local mode data sub_path path kind source target mounted read_only=()
  while IFS=$'\t' read -r mode data sub_path path; do
    open_source "$data" "$sub_path" "$path"
    open_in_root target "$1" "$path" "$kind"
    mount --no-canonicalize --bind "$source" "$target"
    open_in_root mounted "$1" "$path" "$kind"
    [[ $mounted -ef $source ]] || refuse_mount "$path" "was moved while the task started"
    if [[ $mode == RO ]]; then read_only+=("$mounted"); fi
  done <<<"$2"
  # Last, as an inner volume needs its folder in the outer one.
  for mounted in "${read_only[@]}"; do mount --no-canonicalize --options remount,bind,ro,nodev,nosuid "$mounted"; done
)

# Sets `source` and `kind`.
open_source() { # DATA SUB_PATH PATH
  local data sub_path=$2 path=$3
  data=$(realpath --canonicalize-existing "$1") kind=folder
  if [[ -f $data$sub_path ]]; then kind='file'; fi
  open_in_root source "$data" "$sub_path" "$kind"
  [[ $(readlink "$source") == "$data${sub_path%/}" ]] || refuse_mount "$path" "has a symbolic link where its 'subPath' needs a folder"
}

# Prints each line of MOUNTS after the owner of its path in the image, or of the nearest folder above. Call it before they are mounted.
with_image_owners() { # ROOT MOUNTS
  local line path
  while IFS= read -r line; do
    path=$(path_in_root "$1" "${line##*$'\t'}") || return
    until [[ -e $path ]]; do path=${path%/*}; done
    printf '%s\t%s\n' "$(stat --format=%u "$path")" "$line"
  done <<<"$2"
}

# Lets a task use the mounts in those lines. USERS are those that root may become, the likeliest first.
grant_mounts() ( # LINES UID [USER…]
  local owner mode data sub_path path kind source
  while IFS=$'\t' read -r owner mode data sub_path path; do
    open_source "$data" "$sub_path" "$path"
    # The lock of its other form, so that neither loses the entries of the other.
    if [[ -f $data/.group-only && ! -L $data/.group-only ]]; then exec 9<"$data/.group-only" && flock 9; fi
    "${BASH_SOURCE[0]%/*}/../images/bin/grant-access" "$source" "$mode" "$path" "$2" ${3:+"$owner" "$3"} "${@:3}"
  done <<<"$1"
)

# Lets a task read the uploaded files with mode 640 in the volumes of MOUNTS. Call it before grant_mounts.
# shellcheck disable=SC2046,SC2154 # numbers; of task-user.sh
grant_reading() { # MOUNTS
  local data last=''
  while IFS=$'\t' read -r _ data _; do
    [[ $data != "$last" && -e $data/.group-only ]] || continue
    last=$data
    "${BASH_SOURCE[0]%/*}/../images/bin/grant-access" --read "$data" "$uid" $( ((uid > 0)) || possible_users)
  done <<<"$1"
}

# Prints the users that get write access in the place of root.
# shellcheck disable=SC2154 # of launch-info.sh and task-user.sh
later_users() {
  # Root without the right to pass over permissions needs access itself.
  [[ $uid == 0 && ${settings[DROPPED_CAPABILITIES]:-} != *DAC_OVERRIDE* ]] || return 0
  # Filebeat, for example, is run as root in place of its image's user, and then wants files that only root can change.
  [[ ${settings[IMAGE_USER]:-0} =~ ^(0|root)(:|$) ]] || return 0
  possible_users
}

# Prints the users that a task of root may become: those in variables like PUID, the image's from the newest on, and the usual 1000.
# shellcheck disable=SC2154 # of launch-info.sh
possible_users() {
  {
    jq --raw-output '.environment.variables[] | select(.name | test("(UID|USER_ID)$")).value' <<<"$info"
    awk -F : '$3 != 65534 { print $3 }' "$(file_of passwd)" 2>/dev/null </dev/null | tac || true
    printf '%s\n' 1000 65534
  } | awk '/^[1-9][0-9]*$/ && length < 10 && ++count <= 100'
}

refuse_mount() { # PATH PROBLEM
  echo "the volume at $1 $2" >&2
  exit 1
}
