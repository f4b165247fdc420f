# shellcheck shell=bash
# Finds out what the Terraform with the process id TERRAFORM_PID is doing. Sourced; holds functions only.

# The arguments of a process, one a line.
arguments_of() { # PID
  if [[ -r /proc/$1/cmdline ]]; then
    tr '\0' '\n' <"/proc/$1/cmdline"
  else
    ps -o args= -p "$1" | tr ' ' '\n'
  fi
}

# Whether Terraform may be creating nothing: by its arguments, or by the saved plan it applies.
may_be_destroy() {
  local words word plan
  words=$(arguments_of "$TERRAFORM_PID" 2>/dev/null) || return 0
  words+=$'\n'$(tr ' ' '\n' <<<"${TF_CLI_ARGS:-} ${TF_CLI_ARGS_apply:-}")
  if grep -qxE -e '(-{0,2}destroy|--?destroy=true)' <<<"$words"; then return 0; fi
  if ! grep -qx apply <<<"$words"; then return 0; fi
  while IFS= read -r word; do
    # A saved plan is a zip file.
    if [[ ! -f $word || $(head -c 2 "$word" | tr -d '\0') != PK ]]; then continue; fi
    plan=$("${TERRAFORM_BINARY_NAME:-terraform}" show -no-color "$word" 2>/dev/null) || return 0
    if grep -q '^Plan: 0 to add, 0 to change,' <<<"$plan"; then return 0; fi
  done < <(sed '1,/^apply$/d' <<<"$words")
  return 1
}
