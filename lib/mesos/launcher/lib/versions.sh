# shellcheck shell=bash
# The earlier versions of images from folders, to which people can return. Sourced after launcher.sh; holds functions and constants only.
#
# $VERSIONS has a line "GENERATION IMAGE" for each, the newest first. A version gets there when another one replaces it, and only if it
# has served: a bad one never pushes a good one out.

VERSIONS=$LAUNCHER_ROOT/etc/versions
VERSIONS_KEPT=3
# The tag of an image from a folder is a hash.
VERSIONS_IMAGE='^[a-z0-9][a-z0-9./_-]*:[0-9a-f]{16}$'
# A definition that set-image has changed has this label, followed by the declared image, hash and number of "spread".
VERSIONS_LABEL='{"key":"cdktf-mesos:declared","value":"'

# The image of a definition, or nothing: versions_image_of DEFINITION
versions_image_of() {
  launcher_after "$1" '"docker":{"name":"'
}

# Adds the lines on standard input, and forgets the oldest versions of each image.
versions_add() {
  {
    flock 6
    touch "$VERSIONS"
    sort --reverse - "$VERSIONS" | awk -v kept="$VERSIONS_KEPT" '
      NF == 2 && !seen[$2]++ { split($2, part, ":"); if (++count[part[1]] <= kept) print }' >"$VERSIONS.new"
    mv "$VERSIONS.new" "$VERSIONS"
  } 6>"$LAUNCHER_RUN/versions.lock"
}

# Notes the image of a definition that has served, as a deploy declared it: versions_note FILE [GENERATION]
versions_note() {
  local definition image task
  { IFS= read -r definition <"$1"; } 2>/dev/null || return 0
  image=$(versions_image_of "$definition")
  [[ $image =~ $VERSIONS_IMAGE && $definition != *"$VERSIONS_LABEL"* ]] || return 0
  task=$(launcher_after "$definition" '"task_id":{"value":"')
  versions_add <<<"${2:-${task##*-}} $image"
}

# The same for a job, unless a service has that image too: only a service shows whether a version is good.
versions_note_job() {
  local image declared
  { read -r _ declared _ <"$LAUNCHER_JOBS/$1.job"; } 2>/dev/null || return 0
  image=$(versions_image_of "$(<"$LAUNCHER_JOBS/$1.json")")
  if grep --quiet --no-messages --fixed-strings "\"name\":\"${image%:*}:" "$LAUNCHER_TASKS"/*.json; then return; fi
  versions_note "$LAUNCHER_JOBS/$1.json" "$(TZ=UTC printf '%(%Y%m%d%H%M%S)T' "$declared")"
}
