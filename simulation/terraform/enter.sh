# shellcheck shell=bash
# Common start of all programs of a rehearsal. Sourced by the generated commands, which set the variables checked here.
set -euo pipefail

: "${PROGRAM:?}" "${OWN_PROGRAMS:?}" "${ENTER[0]:?}" "${ENTER_MOUNTS[0]:?}"

# commands in the sandbox use the host's programs again, and an scp that works with the machines
PATH=${PATH//"$OWN_PROGRAMS:"/"$OWN_PROGRAMS/inside:"}
# only a test may bring an ssh-agent, which it has started itself
if [[ -z ${CDKTF_MESOS_TEST_AGENT:-} ]]; then unset SSH_AUTH_SOCK; fi

# Returns to the current folder, because entering other mounts changes to their root folder.
# shellcheck disable=SC2016,SC2034 # expanded by the shell inside; used by the scripts sourced after this one
IN_FOLDER=(bash -c 'cd -- "$0" && exec "$@"' "$PWD")
