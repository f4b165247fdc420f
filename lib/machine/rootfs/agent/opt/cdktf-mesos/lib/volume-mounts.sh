# shellcheck shell=bash
# Mounts volumes where Mesos cannot, because it follows links: with a 'subPath', or one within another. Sourced after in-root.sh; holds
# functions. Other tasks can change the links in a volume at any time, so each mount is made between open folders.

# Each line of MOUNTS has the mode, the folder with the data, the folder within that, and the path, with tabs between; outer ones first.
# Take it from this process's own environment, which has the variables of the definition, but not those of the image.
mount_volumes() ( # ROOT MOUNTS
  local mode data sub_path path source target mounted read_only=()
  while IFS=$'\t' read -r mode data sub_path path; do
    data=$(realpath --canonicalize-existing "$data")
    open_in_root source "$data" "$sub_path" folder
    [[ $(readlink "$source") == "$data${sub_path%/}" ]] || refuse_mount "$path" "has a symbolic link where its 'subPath' needs a folder"
    open_in_root target "$1" "$path" folder
    mount --no-canonicalize --bind "$source" "$target"
    open_in_root mounted "$1" "$path" folder
    [[ $mounted -ef $source ]] || refuse_mount "$path" "was moved while the task started"
    if [[ $mode == RO ]]; then read_only+=("$mounted"); fi
  done <<<"$2"
  # Last, as an inner volume needs its folder in the outer one.
  for mounted in "${read_only[@]}"; do mount --no-canonicalize --options remount,bind,ro,nodev,nosuid "$mounted"; done
)

refuse_mount() { # PATH PROBLEM
  echo "the volume at $1 $2" >&2
  exit 1
}
