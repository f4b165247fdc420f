#!/usr/bin/env bash
# Sourced at the start of each step of a guide. It reads the state of earlier steps from descriptor 4, and writes its own
# to descriptor 3, which only the runner reads. So the state is never in a file. $3 is "old" for a bash that old-bash.ts describes.
set -Eeuo pipefail
# a command substitution ends at its first failure too; before bash 4.4, as on macOS, the trap for ERR has to do that
__guide_inherits=yes
shopt -s inherit_errexit 2>/dev/null || __guide_inherits=''

# Prints commands that restore the variables, functions and folder.
__guide_hand_over() {
  local __guide_status=$?
  set +eu
  { true >&3; } 2>/dev/null || return "$__guide_status"
  trap - ERR
  {
    __guide_variables
    declare -f
    declare -Fx
    printf 'cd -- %q\n' "$PWD"
  } >&3
  exec 3>&-
  return "$__guide_status"
}

__guide_variables() {
  local __guide_name
  for __guide_name in $(compgen -v); do
    case $__guide_name in
      # bash sets these itself
      BASH* | COMP_* | DIRSTACK | EPOCH* | EUID | FUNCNAME | GROUPS | HISTCMD | LINENO | OLDPWD | OPTIND) ;;
      PIPESTATUS | PPID | PWD | RANDOM | SECONDS | SHELLOPTS | SHLVL | SRANDOM | UID | _ | __guide_*) ;;
      *) declare -p "$__guide_name" ;;
    esac
  done
}

__guide_tell_failure() {
  # A check that old-bash.ts has added. It must not end a subshell here, because it may be in a condition or follow set +e.
  if [[ $3 == *__guide_checked* ]]; then
    printf '%s: line %s: exit code %s\n' "$0" "$2" "$1" >&2
    return 0
  fi
  printf '%s: line %s: exit code %s: %s\n' "$0" "$2" "$1" "$3" >&2
  if [[ -z $__guide_inherits && $- != *e* ]] && ((BASH_SUBSHELL > 0)); then builtin exit "$1"; fi
}

__guide_return() {
  local __guide_checked=$1
  return "$__guide_checked"
}

# Tells the runner that the step has come to its end, or has called exit. With an old bash, exit code 0 does not prove that.
__guide_confirm() {
  local __guide_status=$?
  if ((BASH_SUBSHELL == 0)); then { echo '# ended' >&3; } 2>/dev/null || true; fi
  return "$__guide_status"
}

if [[ $3 == old ]]; then
  # a function that a step exports may call it
  export -f __guide_return
  exit() {
    local __guide_code=${1:-$?}
    __guide_confirm
    builtin exit "$__guide_code"
  }
fi

eval "$(cat <&4)"
exec 4<&-
trap __guide_hand_over EXIT
trap '__guide_tell_failure "$?" "$LINENO" "$BASH_COMMAND"' ERR
# bash waits for a running command, which gets the signal too
trap 'exit 130' INT
trap 'exit 143' TERM
