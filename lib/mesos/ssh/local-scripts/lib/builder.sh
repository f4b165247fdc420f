# shellcheck shell=bash
# Builds images with Docker, podman or buildah. Sourced; holds functions and a variable only.

# The program that builds.
builder=''

# Sets it to the one in CDKTF_MESOS_BUILDER, or else to the first that works: docker may be there without its engine.
builder_choose() {
  local said problems='' builders=(docker podman buildah)
  if [[ -n ${CDKTF_MESOS_BUILDER-} ]]; then builders=("$CDKTF_MESOS_BUILDER"); fi
  for builder in "${builders[@]}"; do
    if ! command -v "$builder" >/dev/null; then
      problems+=$'\n'"  $builder is not installed"
    elif said=$("$builder" info 2>&1 >/dev/null); then
      return
    else
      problems+=$'\n'"  $builder does not work: ${said%%$'\n'*}"
    fi
  done
  echo "building an image needs Docker, podman or buildah on this computer; install or start one, and deploy again:$problems" >&2
  return 1
}

# Builds for the agents, also on a computer with another processor: builder_build IMAGE FILES
#
# FILES has the context, the Dockerfile and more arguments. The tag "built" keeps the layers for the next build.
builder_build() {
  local image=$1 files=$2 argument arguments=(--platform linux/amd64 --tag "$1" --tag "${1%:*}:built" --file "$2/Dockerfile")
  while IFS= read -r -d '' argument; do
    if [[ $argument == --pull && ${builder##*/} != docker ]]; then argument=--pull-always; fi
    arguments+=("$argument")
  done <"$files/arguments"
  case ${builder##*/} in
    # Without --layers, each change would be a new layer with everything. OCI's format has no SHELL.
    buildah) arguments+=(--layers --format docker) ;;
    podman) arguments+=(--format docker) ;;
  esac
  echo "${image##*/}: building with ${builder##*/}" >&2
  "$builder" build "${arguments[@]}" "$files/context" </dev/null >&2 && return
  echo "${image##*/}: the build has failed, see above; nothing that runs has changed" >&2
  return 1
}

# Unpacks an image to a new folder, in which manifest.json names its configuration and its layers: builder_save IMAGE FOLDER
builder_save() {
  mkdir "$2"
  case ${builder##*/} in
    buildah) "$builder" push --quiet "$1" docker-archive:/dev/stdout ;;
    podman) "$builder" save --quiet --format docker-archive "$1" ;;
    *) "$builder" save "$1" ;;
  esac | { tar -xf - -C "$2" && cat >/dev/null; }
}

# Removes the tag of an image, so that versions do not pile up on this computer.
builder_forget() {
  "$builder" rmi "$1" >/dev/null 2>&1 || true
}
