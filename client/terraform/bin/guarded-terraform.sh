# shellcheck shell=bash
# Runs Terraform, unless it would log in to a machine for a stack whose machines are only records. Sourced by the generated
# command, which sets the variables checked here.
set -euo pipefail

: "${PROGRAM:?}" "${CHECK[0]:?}"

# shellcheck source=client/terraform/bin/terraform-arguments.sh
source "$(dirname "${BASH_SOURCE[0]}")/terraform-arguments.sh"

case $(subcommand "$@") in
  apply | destroy) "${CHECK[@]}" "$(folder "$@")" ;;
esac
exec "$PROGRAM" "$@"
