#!/usr/bin/env bash
# Makes a file appear at a path, in the mounts of the sandbox only: place-file.sh FILE PATH
#
# Where the path's folder does not exist, the nearest one that does is replaced by a temporary one with the same entries,
# to which the missing folders are added. The host's folders stay as they are.
set -euo pipefail

replace_folder() { # FOLDER
  local copy entry name
  copy=$(mktemp -d)
  mount -t tmpfs -o mode=0755 sandbox "$copy"
  for entry in "$1"/* "$1"/.[!.]* "$1"/..?*; do
    name=$copy/${entry##*/}
    if [[ -L $entry ]]; then
      cp -P "$entry" "$name"
    elif [[ -d $entry ]]; then
      mkdir "$name"
      mount --rbind "$entry" "$name"
    elif [[ -e $entry ]]; then
      : >"$name"
      mount --bind "$entry" "$name"
    fi
  done
  mount --move "$copy" "$1"
  rmdir "$copy"
}

main() {
  local folder
  if [[ ! -e $2 ]]; then
    folder=$(dirname "$2")
    while [[ ! -d $folder ]]; do folder=$(dirname "$folder"); done
    if [[ $folder == / ]]; then
      echo "no folder can be added to /" >&2
      return 1
    fi
    replace_folder "$folder"
    mkdir -p "$(dirname "$2")"
    : >"$2"
  fi
  mount --bind "$1" "$2"
}

main "$@"
