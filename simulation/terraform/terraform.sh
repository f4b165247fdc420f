# shellcheck shell=bash
# A rehearsal's `terraform`: it runs the real one where only the rehearsal's machines can be reached. Sourced
# after enter.sh.

: "${CONTROL_PORT:?}" "${ENTER_TO_DOWNLOAD[0]:?}" "${WITH_USER_SETTINGS[0]:?}"

# shellcheck source=client/terraform/bin/terraform-arguments.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../client/terraform/bin/terraform-arguments.sh"

# Makes the rehearsal check the stack and prepare its connections. Prints the reason if it cannot be deployed.
# A home below OWN_KEYS of prepare-connections.ts is passed on, so that `~` leads to the key there.
# shellcheck disable=SC2016 # expanded by the shell inside
PREPARE='
exec 3<>"/dev/tcp/127.0.0.1/$0"
{ printf "%s\0" "$1"; env -0 | grep -z -e "^TF_VAR_" -e "^HOME=.*/cdktf-mesos-lab-keys/" || true; printf "\0"; } >&3
cat <&3
'

main() {
  local problem builder
  case $(subcommand "$@") in
    '' | version) exec "$PROGRAM" "$@" ;;
  esac
  problem=$("${ENTER[@]}" bash -c "$PREPARE" "$CONTROL_PORT" "$(folder "$@")")
  if [[ -n $problem ]]; then
    printf '%s\n' "$problem" >&2
    exit 1
  fi
  # init keeps the host's network and the user's settings for Terraform, because it may have to download providers and modules;
  # it runs nothing of the stack
  if [[ $(subcommand "$@") == init ]]; then
    export GIT_SSH_COMMAND='echo "a rehearsal downloads no module over SSH; use https" >&2; false'
    exec "${ENTER_TO_DOWNLOAD[@]}" "${IN_FOLDER[@]}" "${WITH_USER_SETTINGS[@]}" "$PROGRAM" "$@"
  fi
  # the rehearsal has put one there if the stack builds images
  for builder in "$OWN_PROGRAMS"/builder/bin/*; do
    if [[ -e $builder ]]; then export CDKTF_MESOS_BUILDER=$builder; fi
  done
  exec "${ENTER[@]}" "${IN_FOLDER[@]}" "$PROGRAM" "$@"
}

main "$@"
