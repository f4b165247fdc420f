# shellcheck shell=bash
# Keeps manifests and configurations of images by their digests. Sourced; holds functions and a path only.
#
# The launcher restarts a task with a tag by the digest that ran. Mesos does not find that in its store, where the image has the
# tag, and would ask the registry. It does find the layers.

KEPT_PARTS=/var/lib/mesos/store/parts

# How many files stay; each has a few KiB. Mesos removes the layers when the disk fills up.
KEPT_COUNT=2000

# Prints the digest of a text.
digest_of() {
  local sum
  sum=$(printf %s "$1" | sha256sum)
  echo "sha256:${sum%% *}"
}

# Sets `body` to a kept text, unless that is missing or damaged: kept_read DIGEST
kept_read() {
  [[ -f $KEPT_PARTS/$1 ]] || return
  IFS= read -r -d '' body <"$KEPT_PARTS/$1" || true
  [[ $(digest_of "$body") == "$1" ]]
}

# Keeps a text, and removes those that were written longest ago. A pull goes on if that fails.
kept_write() {
  local new=$KEPT_PARTS/new-$$
  {
    mkdir -p "$KEPT_PARTS" && printf %s "$1" >"$new" && mv "$new" "$KEPT_PARTS/$(digest_of "$1")"
    find "$KEPT_PARTS" -type f -printf '%T@ %p\n' | sort -rn | tail -n "+$((KEPT_COUNT + 1))" | cut -d ' ' -f 2- | xargs -r -d '\n' rm -f
  } 2>/dev/null || true
}
