# shellcheck shell=bash
# Keeps the folders that an image declares as VOLUME. Sourced after in-root.sh and volume-mounts.sh; holds functions and a path.

# The mount at this path names the folder that keeps them; see definition-format.ts.
readonly IMAGE_VOLUMES=/.image-volumes

# Replaces that mount with one for each of PATHS and for CDKTF_MESOS_KEPT_VOLUME, in CDKTF_MESOS_VOLUMES and CDKTF_MESOS_MOUNTS. Call it
# before anything hides the image.
add_image_volumes() { # ROOT PATHS
  local root=$1 mode data sub_path path target outer store='' folder filled count=0
  local paths=$2${CDKTF_MESOS_KEPT_VOLUME:+$'\n'$CDKTF_MESOS_KEPT_VOLUME}
  # The other mounts by their targets. A writable volume has its folder as the value.
  local -A others=()
  while IFS=$'\t' read -r mode data sub_path path _; do
    if [[ -z $path || $mode == volume ]]; then continue; fi
    if [[ $path == "$IMAGE_VOLUMES" ]]; then store=$(realpath "$data") folder=${sub_path%/}; fi
    [[ -n $paths ]] || continue
    target=$(path_in_root "$root" "$path") || continue
    if [[ $mode == RW ]]; then others[$target]=$data$sub_path; else others[$target]=-; fi
  done <<<"${CDKTF_MESOS_VOLUMES:-}"$'\n'"${CDKTF_MESOS_MOUNTS:-}"

  while IFS= read -r path; do
    [[ -n $path && $'\n'${CDKTF_MESOS_UNKEPT_VOLUMES:-}$'\n' != *$'\n'"$path"$'\n'* ]] || continue
    target=$(path_in_root "$root" "$path") || target=$root
    [[ -z ${others[$target]:-} && ${target#"$root"}/ != /@(dev|proc|sys)/* ]] || continue
    outer=$target
    while [[ $outer != "$root" && -z ${others[$outer]:-} ]]; do outer=${outer%/*}; done
    data=${others[$outer]:--}
    if [[ -z $store || ${target#"$root"}/ == /@(|etc/|mnt/|mnt/mesos/*) || (-e $target && ! -d $target) ]]; then
      [[ $data != - ]] || is_in_mount "$root" "$target" || report_unkept "$path" "${outer#"$root"}" "$store"
      continue
    fi
    filled=$folder/.filled/$(md5sum <<<"$path" | cut -c -32)
    # The volume around it may have its data, which must not be hidden.
    [[ -e $store$filled || $data == - || -z $(find "$data${target#"$outer"}/" -mindepth 1 -print -quit 2>/dev/null) ]] || continue
    ((count++)) || lock_image_volumes "${store%/*}/lock-$(md5sum <<<"$folder" | cut -c -32)"
    if [[ ! -e $store$filled || ! -e $store$folder$path ]]; then fill_image_volume "$target" "$store" "$folder$path" "$filled" "$path"; fi
    others[$target]=-
    CDKTF_MESOS_VOLUMES+=$'\nRW\t'$store$'\t'$folder$path$'\t'$path
    CDKTF_MESOS_MOUNTS+=${CDKTF_MESOS_MOUNTS:+$'\nvolume\t'i$count$'\t-\t'$path}
  done <<<"$paths"

  [[ -n $store ]] || return 0
  CDKTF_MESOS_VOLUMES=$(outer_first "$root" <<<"$CDKTF_MESOS_VOLUMES")
  CDKTF_MESOS_MOUNTS=$(outer_first "$root" <<<"${CDKTF_MESOS_MOUNTS:-}")
}

# Ends the start of a task with CDKTF_MESOS_GUARDS_VOLUMES, unless the folder is temporary, or the task has chosen the mount around it.
report_unkept() { # PATH OUTER_MOUNT STORE
  local fix='set keepImageVolumes to true, or mount a volume there'
  if [[ -z ${CDKTF_MESOS_GUARDS_VOLUMES:-} || -n $2 || $1 == @(/tmp|?(/var)/run?(/*)) ]]; then
    echo "the image's VOLUME ${1@Q} is not kept: its data is lost when this task ends" >&2
    return
  fi
  if [[ -n $3 ]]; then fix='it cannot be kept as a whole, so mount volumes at the folders with data'; fi
  echo "the image's VOLUME ${1@Q} would lose its data at each restart; $fix. To go on without it, set keepImageVolumes to false" >&2
  exit 1
}

# Whether Mesos has mounted a volume at TARGET or around it.
is_in_mount() { # ROOT TARGET
  [[ $2 != "$1" ]] && { mountpoint --quiet "$2" || is_in_mount "$1" "${2%/*}"; }
}

outer_first() { # ROOT
  local line path
  while IFS= read -r line; do
    IFS=$'\t' read -r _ _ _ path _ <<<"$line"
    [[ -n $path && $path != "$IMAGE_VOLUMES" ]] || continue
    path=$(path_in_root "$1" "$path")
    echo "${#path} $line"
  done | sort --numeric-sort --stable | cut -d ' ' -f 2-
}

# The launcher lets replicas overlap, even with their own lost predecessors. The task's supervisor inherits this lock.
lock_image_volumes() { # FILE
  local lock
  : >>"$1"
  exec {lock}<"$1"
  flock --nonblock "$lock" && return
  echo "waiting for the end of the task that still uses the image's volumes" >&2
  flock "$lock"
}

# Adds a complete copy of SOURCE, and replaces nothing. The folder may have those of inner mounts, so a file marks it as filled.
fill_image_volume() ( # SOURCE DATA SUB_PATH MARK PATH
  local copy=${2%/*}/new
  shopt -s dotglob nullglob
  # fill-volumes and backups take this lock too.
  exec 3<"${2%/*}" && flock 3
  { create_in_root "$2" "$3" folder && enter_folder "$2$3"; } || refuse_mount "$5" "has a file or a symbolic link where it needs a folder"
  if [[ -d $1 ]]; then
    rm -rf "$copy"
    cp --archive "$1" "$copy"
    sync --file-system .
    move_here "$copy"
    rm -rf "$copy"
  fi
  create_in_root "$2" "$4" file
  sync --file-system .
)

enter_folder() { # PATH_WITHOUT_LINKS
  [[ -d $1 ]] && cd -P "$1" && [[ $(env pwd -P) == "$1" ]]
}

move_here() { # FOLDER
  local entry name
  for entry in "$1"/*; do
    name=${entry##*/}
    if [[ ! -e ./$name && ! -L ./$name ]]; then
      mv --no-target-directory "$entry" "./$name"
    elif [[ -d $entry && ! -L $entry ]]; then
      (if enter_folder "$PWD/$name"; then move_here "$entry"; fi)
    fi
  done
  [[ $(stat --format=%u:%a .) == "$EUID:"?(2)755 ]] || return 0
  chown --reference="$1" .
  chmod --reference="$1" .
}
