# shellcheck shell=bash
# Commands for machines on which the user has any login shell: sshd gives it the whole command line. Sourced where pipefail is set;
# holds functions, a line and an exit code only.

# The first line that a command of ours prints. The login shell may print something before it, such as a greeting in .bashrc.
LOGIN_SHELL_BEGIN='cdktf-mesos: begin'

# Exit code where ssh succeeded, but the command did not run. After a syntax error, fish 3.6 exits with 0.
LOGIN_SHELL_RAN_NOTHING=254

# Quotes a text as one word that sh, bash, zsh, fish and csh read alike: in quotes, fish has escapes, and csh a history. A text
# with line breaks is not for csh.
shell_word() { # TEXT
  local text=$1 word='' plain
  if [[ $text =~ ^[A-Za-z0-9_/.-][A-Za-z0-9_/.:,@=+-]*$ ]]; then
    printf '%s' "$text"
    return
  fi
  while [[ -n $text ]]; do
    plain=${text%%[\'\\!]*}
    if [[ -n $plain ]]; then
      word+="'$plain'"
      text=${text:${#plain}}
    else
      word+="\\${text:0:1}"
      text=${text:1}
    fi
  done
  printf '%s' "${word:-''}"
}

# The command line with which any login shell runs a command of sh.
login_shell_line() { # COMMAND
  printf 'exec sh -c %s' "$(shell_word "echo '$LOGIN_SHELL_BEGIN'; echo '$LOGIN_SHELL_BEGIN' >&2; $1")"
}

# Runs an ssh that has such a command line, passes on what the command prints, and exits as it does. What the login shell printed
# before that goes to a file.
login_shell_run() { # GREETING_FILE SSH [ARGUMENT]…
  local greeting=$1 ended=(0)
  shift
  {
    {
      "$@" 2>&3 | login_shell_output "$greeting" || ended=("${PIPESTATUS[@]}")
      if [[ ${ended[*]} == '0 1' ]]; then exit "$LOGIN_SHELL_RAN_NOTHING"; fi
      exit "${ended[0]}"
    } 3>&1 >&4 | login_shell_output /dev/null >&2 || ended=("${PIPESTATUS[@]}")
  } 4>&1
  return "${ended[0]}"
}

# Terraform's uploads take what a login shell prints for an answer of scp, and fail with a part of it as the reason.
login_shell_explain() { # NAME GREETING_FILE USER
  echo "$1 prints a greeting before each command, with which no file can be uploaded: $(head -n 1 "$2")"
  echo "Have it greet in interactive shells only: in ~/.bashrc of $3 there, put this line before it: [[ \$- == *i* ]] || return"
}

# Passes on what follows our first line; everything if that never comes, because it then shows why.
login_shell_output() { # GREETING_FILE
  local line before=''
  while IFS= read -r line || [[ -n $line ]]; do
    if [[ $line == *"$LOGIN_SHELL_BEGIN" ]]; then
      printf '%s' "$before${line%"$LOGIN_SHELL_BEGIN"}" >"$1"
      exec cat
    fi
    before+=$line$'\n'
  done
  printf '%s' "$before"
  return 1
}
