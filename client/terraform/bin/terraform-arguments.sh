# shellcheck shell=bash
# Reads the arguments of Terraform. Sourced.

# Prints the first argument that is no option: the subcommand.
subcommand() {
  local argument
  for argument; do
    if [[ $argument != -* ]]; then
      printf '%s\n' "$argument"
      return
    fi
  done
}

# Prints the folder Terraform works in.
folder() {
  local argument
  for argument; do
    case $argument in
      -chdir=*)
        (cd -- "${argument#*=}" && pwd)
        return
        ;;
      -*) ;;
      *) break ;;
    esac
  done
  pwd
}
