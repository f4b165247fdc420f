# shellcheck shell=bash
# Finds paths in an image or a volume, whose links must never lead out of it. Sourced by fill-volumes; holds functions.
#
# ROOT is a folder whose own path has no links. PATH begins with a slash.

# Prints ROOT and the path that a process with that root would reach by PATH. Parts that are missing stay as they are.
path_in_root() { # ROOT PATH
  local rest=$2/ found='' name target links=0
  while [[ -n $rest ]]; do
    name=${rest%%/*} rest=${rest#*/}
    if [[ $name == .. ]]; then
      found=${found%/*}
    elif [[ -L $1$found/$name ]]; then
      # The dot keeps line ends at the end of the target.
      target=$(readlink --no-newline -- "$1$found/$name" && echo .) || return
      if ((++links > 40)) || [[ $target == *$'\n'* ]]; then
        echo "$2 is behind a loop of links, or a link with a line end" >&2
        return 1
      fi
      if [[ $target == /* ]]; then found=''; fi
      rest=${target%.}/$rest
    elif [[ -n $name && $name != . ]]; then
      found+=/$name
    fi
  done
  printf '%s\n' "$1$found"
}

# Opens a folder or a file, and creates it and its parents if they are missing. VARIABLE gets a path for `mount --no-canonicalize`, which
# stays true if another task swaps a folder of a shared volume for a link. Call it in a subshell, so that no task inherits the descriptor.
open_in_root() { # VARIABLE ROOT PATH folder|file
  local in_root_path in_root_descriptor
  in_root_path=$(path_in_root "$2" "$3") || return
  if ! create_in_root "$2" "${in_root_path#"$2"}" "$4"; then
    echo "$3 must be a $4 in the container, or a path at which one can be created" >&2
    return 1
  fi
  exec {in_root_descriptor}<"$in_root_path" || return
  if [[ $(readlink "/proc/self/fd/$in_root_descriptor") != "$in_root_path" ]]; then
    echo "$3 was changed while the task started" >&2
    return 1
  fi
  printf -v "$1" %s "/proc/self/fd/$in_root_descriptor"
}

# Enters one folder at a time and checks where it is, so it creates nothing behind a link.
create_in_root() ( # ROOT PATH_WITHOUT_LINKS folder|file
  local here=$1 rest=${2#/} name
  umask 022
  cd -P -- "$here" || exit
  while [[ -n $rest ]]; do
    name=${rest%%/*}
    if [[ $name == "$rest" && $3 == file ]]; then
      [[ -e ./$name ]] || dd if=/dev/null of="./$name" conv=excl status=none
      [[ -f ./$name ]]
      exit
    fi
    [[ -e ./$name ]] || mkdir "./$name"
    here+=/$name rest=${rest:${#name}+1}
    [[ -d ./$name ]] && cd -P "./$name" && [[ $(env pwd -P) == "$here" ]] || exit
  done
  [[ $3 == folder ]]
)

# Newer versions of util-linux, as in Debian 13, mount with move_mount(2), which does not follow the paths of open_in_root. This keeps them
# to mount(2): see ENVIRONMENT in mount(8).
mount() { LIBMOUNT_FORCE_MOUNT2=always command mount "$@"; }
