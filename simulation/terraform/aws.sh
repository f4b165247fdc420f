# shellcheck shell=bash
# A rehearsal's `aws`: it runs the real one where only the simulated AWS can be reached. Sourced after enter.sh.

# Only the real provider comes with keys, and with a simulated AWS that the AWS CLI can talk to.
if [[ -z ${AWS_ACCESS_KEY_ID:-} && ${1:-} != --version ]]; then
  echo "aws: this shell belongs to simulated machines, and does not reach AWS; use another shell, or rehearse with --real-provider" >&2
  exit 1
fi
exec "${ENTER[@]}" "${IN_FOLDER[@]}" "$PROGRAM" "$@"
