# shellcheck shell=bash
# A trap for EXIT that keeps a failure. Sourced; holds functions only.
#
# With a plain trap, the bash 3.2 of macOS exits with 0 after an unset variable or a bad substitution, and Terraform would see a success.

# Runs a command when the script ends. The script must do its work in functions.
on_exit() { # COMMAND
  # shellcheck disable=SC2064 # the command is known now
  trap "on_exit_status=\$? on_exit_last=\$BASH_COMMAND; $1; on_exit_check" EXIT
}

# Fails if, besides this function and the script itself, another one still runs and has not called exit.
# shellcheck disable=SC2154 # the trap sets these
on_exit_check() {
  if ((on_exit_status == 0 && ${#FUNCNAME[@]} > 2)) && [[ $on_exit_last != exit && $on_exit_last != 'exit '* ]]; then exit 1; fi
}
