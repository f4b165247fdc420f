# shellcheck shell=bash
# Gives a task its files, its folders in memory and a read-only root, in the mounts of its executor. Sourced by mesos-containerizer;
# holds functions.
#
# It reads CDKTF_MESOS_MOUNTS and CDKTF_MESOS_FILES, which definition-format.ts describes, from its own environment. That has the
# variables of the definition, but not those of the image.

# Call it in the sandbox, once the volumes are in place. OWNER is the task's user and group, as numbers.
mount_for_task() ( # ROOT OWNER
  local user=$2 stage=.mounts kind name detail path target
  export LC_ALL=C
  # Only this executor sees what is in it.
  mkdir "$stage"
  mount --types tmpfs --options mode=0700,nosuid,nodev files "$stage"
  if [[ -n ${CDKTF_MESOS_FILES:-} ]]; then unpack_files "$1" "$stage"; fi

  while IFS=$'\t' read -r kind name detail path; do
    if [[ $kind != volume ]]; then continue; fi
    if [[ -f $(path_in_root "$1" "$path") ]]; then kind='file'; else kind=folder; fi
    create_in_root "$(pwd -P)/$stage" "/$name" "$kind"
    open_in_root target "$1" "$path" "$kind"
    mount --no-canonicalize --rbind "$target" "$stage/$name"
  done <<<"$CDKTF_MESOS_MOUNTS"

  while IFS=$'\t' read -r kind name detail path; do
    case $kind in
      tmpfs)
        open_in_root target "$1" "$path" folder
        mount --no-canonicalize --types tmpfs --options "nosuid,nodev,$detail" tmpfs "$target"
        ;;
      file | folder | volume)
        if [[ $detail != - ]]; then chown --recursive --no-dereference "${detail/user/$user}" "$stage/$name"; fi
        if [[ -f $stage/$name ]]; then kind='file'; else kind=folder; fi
        open_in_root target "$1" "$path" "$kind"
        [[ $target -ef $stage/$name ]] || mount --no-canonicalize --rbind "$stage/$name" "$target"
        ;;
    esac
  done <<<"$CDKTF_MESOS_MOUNTS"

  # This makes all files read-only. It comes last, because one may lie in the folder of another.
  # With a source, mount does not repeat the old options, whose owner a user namespace would refuse.
  mount --options remount,ro,nosuid,nodev files "$stage"
  umount --lazy "$stage"
  rmdir "$stage"
)

# The agent keeps the task's TaskInfo in memory, in a file that only root can read, and its field `data` has the content.
unpack_files() { # ROOT FOLDER
  local container=${1##*/provisioner/containers/} config mark parts part found
  config=/run/mesos/containers/${container%%/*}/config
  read -r mark parts <<<"$CDKTF_MESOS_FILES"
  if [[ -z $parts ]] || ! found=$(grep --text --byte-offset --only-matching --max-count=1 --fixed-strings "<$mark>" "$config"); then
    echo "the files of this task have not arrived from the master; run cdktf-mesos deploy --repair" >&2
    return 1
  fi
  {
    head --bytes="${found%%:*}" >/dev/null
    read -r _
    for part in $parts; do
      if [[ $part == archive:* ]]; then
        # The task's variables must not reach tar. With the time of the archive, browsers would keep old versions of files.
        head --bytes="${part#*:}" | env -i PATH="$PATH" tar --extract --gzip --touch --numeric-owner --directory="$2"
      else
        head --bytes="${part#*:}" >"$2/${part%:*}"
      fi
    done
  } <"$config"
}

# Call it after all other changes to the root.
protect_root() ( # ROOT WORKING_DIRECTORY
  local path target
  # Mesos needs these folders, and would create them later.
  for path in /tmp "$2"; do open_in_root target "$1" "$path" folder; done
  for path in /etc/hosts /etc/hostname /etc/resolv.conf /mnt/mesos/sandbox /; do
    target=$(path_in_root "$1" "$path")
    if [[ $path == / ]] || mountpoint --quiet "$target"; then mount --options remount,bind,ro "$target"; fi
  done
)
