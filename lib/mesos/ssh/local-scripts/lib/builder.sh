# shellcheck shell=bash
# Builds images with Docker, podman or buildah. Sourced; holds functions and variables only.

# The program that builds.
builder=''

# The file with which this step keeps others from building the same image.
builder_turn=''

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

# Whether the builder would read a build argument from our environment, and do nothing else with it: builder_takes_variable NAME
builder_takes_variable() {
  case $1 in
    # These would steer the builder itself.
    PATH | HOME | USER | LOGNAME | TMPDIR | SSH_AUTH_SOCK | XDG_* | LD_* | DYLD_* | SSL_CERT_* | GODEBUG | AWS_PROFILE | \
      HTTP_PROXY | HTTPS_PROXY | ALL_PROXY | NO_PROXY | http_proxy | https_proxy | all_proxy | no_proxy | \
      DOCKER_HOST | DOCKER_CONTEXT | DOCKER_CONFIG | DOCKER_API_VERSION | DOCKER_BUILDKIT | DOCKER_CERT_PATH | DOCKER_TLS* | \
      BUILDKIT_* | BUILDX_* | BUILDAH_* | CONTAINERS_* | CONTAINER_HOST | CONTAINER_CONNECTION | STORAGE_DRIVER | STORAGE_OPTS | \
      REGISTRY_AUTH_FILE | SOURCE_DATE_EPOCH) return 1 ;;
    # A shell cannot set these, nor its own, such as UID.
    *[.-]* | BASH* | PWD | OLDPWD | SHLVL | _) return 1 ;;
  esac
  ! declare -p "$1" &>/dev/null || [[ $(declare -p "$1") == 'declare -x '* ]]
}

# A program of Windows does not get our environment, nor one that a script starts by sudo. podman reads it since 3.1.
builder_reads_environment() {
  [[ $builder != *.exe ]] && ! grep -Iqsw -e sudo -e doas -e ssh -e flatpak-spawn "$(command -v "$builder")" \
    && [[ ! $("$builder" --version 2>/dev/null </dev/null) =~ ^podman\ version\ ([12]|3\.0)\. ]]
}

# Waits while another step of this deploy builds the same files, as for staging and production: builder_await_turn IMAGE
#
# Both would tag one image, and buildah then loses a tag. The turn ends with builder_forget, or with the step.
builder_await_turn() {
  local tag=${1##*:}
  if [[ -z ${sharing_folder-} ]]; then return; fi
  builder_turn=$sharing_folder/build-${tag%-trial}
  until sharing_claim "$builder_turn"; do
    sleep 0.1 # the other step may not have written its id yet
    sharing_is_claimed "$builder_turn" || break
    while sharing_is_claimed "$builder_turn"; do sleep 0.5; done
  done
}

# Builds for the agents, also on a computer with another processor: builder_build IMAGE FILES
#
# FILES has the context, the Dockerfile and more arguments. The tag "built" keeps the layers for the next build.
builder_build() {
  local image=$1 files=$2 argument arguments=(--platform linux/amd64 --tag "$1" --tag "${1%:*}:built" --file "$2/Dockerfile")
  local build_name build_variables=() is_private=''
  if grep -aq -e --build-arg= "$files/arguments" && builder_reads_environment; then is_private=yes; fi
  while IFS= read -r -d '' argument; do
    if [[ $argument == --pull && ${builder##*/} != docker ]]; then argument=--pull-always; fi
    # Every user of this computer can read the arguments of a process.
    build_name=${argument#--build-arg=}
    build_name=${build_name%%=*}
    if [[ -n $is_private && $argument == --build-arg=*=?* ]] && builder_takes_variable "$build_name"; then
      build_variables+=("${argument#--build-arg=}")
      argument=--build-arg=$build_name
    fi
    arguments+=("$argument")
  done <"$files/arguments"
  case ${builder##*/} in
    # Without --layers, each change would be a new layer with everything. OCI's format has no SHELL.
    buildah) arguments+=(--layers --format docker) ;;
    podman) arguments+=(--format docker) ;;
  esac
  echo "${image##*/}: building with ${builder##*/}" >&2
  builder_await_turn "$image"
  (
    if ((${#build_variables[@]} > 0)); then export "${build_variables[@]}"; fi
    exec "$builder" build "${arguments[@]}" "$files/context"
  ) </dev/null >&2 && return
  echo "${image##*/}: the build has failed, see above" >&2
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
  if [[ -n $builder_turn ]]; then rm -f "$builder_turn"; fi
}
