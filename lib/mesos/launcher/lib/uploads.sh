# shellcheck shell=bash
# The files that a deploy uploads for a service or a job. Sourced after launcher.sh; holds a function and a filter only.

# Defines for jq with_secrets(VALUES), which gives a definition the uploaded values of its secrets.
# shellcheck disable=SC2016,SC2034 # used by the scripts that source this file, in which jq has variables
WITH_SECRETS='def with_secrets($values): (.command.environment.variables[]? | select(.type == "SECRET" and .secret == null))
  |= (.secret = {type: "VALUE",
    value: {data: ($values[.name] // error("the deploy uploaded no value for the secret \(.name); deploy again"))}});
'

# Moves an upload to a directory, as "definition", "secrets" and "routes": uploads_claim NAME UPLOAD DIRECTORY
uploads_claim() {
  local name=$1 uploaded=$2 directory=$3 part
  [[ -e $uploaded ]] || launcher_die "$name: $uploaded is gone, another deploy took it; deploy again"
  mv "$uploaded" "$directory/definition"
  for part in secrets routes; do
    if [[ -e ${uploaded%.json}.$part ]]; then mv "${uploaded%.json}.$part" "$directory/$part"; fi
  done
}
