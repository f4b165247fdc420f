# shellcheck shell=bash
# Artifacts by their routes: ROUTE_… hold the one being tried, artifact_reason why it did not work. Sourced after apt.sh.

artifact_reason=
# Where exactly it came from: a URL and its checksum, or an image with its digest.
artifact_pin=
# The routes of each artifact.
artifact_table=$NODE_ETC/artifacts.json
# Packages of the distribution that came with the prerequisites.
artifact_packages=()
# Where a deploy uploads the files of 'artifactFolder', and checks them. They replace all other routes to Mesos and Weave, and
# to Node if they have the pinned one.
: "${NODE_SAVED:=$NODE_STATE/saved}"

artifact_is_saved() {
  [[ -d $NODE_SAVED && $1 != zooKeeper && ($1 != node || -e $NODE_SAVED/node.tar.gz) ]] \
    && { [[ $1 != node ]] || artifact_is_pinned "$(sha256sum <"$NODE_SAVED/node.tar.gz")"; }
}

artifact_is_pinned() { # SHA256
  grep -qF "\"${1:0:64}\"" "$NODE_ETC/artifacts.json"
}

# Installs an artifact by the first of its signed or pinned routes that works. If none does and it has others, the machine boots without
# it: the deploy pins one of those for the whole cluster, and follow-lock installs that.
artifact_install() {
  local name=$1 failures='' unpinned='' note=$NODE_STATE/artifacts/$1
  if [[ -s $note || $name == node ]] && artifact_is_there "$name"; then return; fi
  wait_until 90 artifact_try_or_leave "$name" || node_die "'artifacts.$name' must name a way that works, got${failures:- none}"
}

artifact_try_or_leave() {
  artifact_try_routes "$1" || { [[ -n $unpinned ]] && node_write "$NODE_STATE/artifacts/$1.failures" 0644 echo "${failures# }"; }
}

# Notes the route that works, and sets `failures` and `unpinned`.
artifact_try_routes() {
  local name=$1 words note=$NODE_STATE/artifacts/$1
  failures=
  # shellcheck disable=SC2034 # used by download.sh
  while IFS='|' read -r words ROUTE_KIND ROUTE_URL ROUTE_PACKAGE ROUTE_IMAGE ROUTE_VERSION ROUTE_SHA256 ROUTE_KEY_URL ROUTE_KEY \
    ROUTE_CODENAME; do
    if [[ -n $ROUTE_URL && -z $ROUTE_KEY$ROUTE_SHA256 ]]; then
      unpinned=1
    elif [[ -n $ROUTE_CODENAME && " $(system_codenames) " != *" $ROUTE_CODENAME "* ]]; then
      continue
    elif artifact_try "$name"; then
      rm -f "$note".{pin,failures}
      [[ -z $artifact_pin ]] || node_write "$note.pin" 0644 echo "$artifact_pin"
      node_write "$note" 0644 echo "$words"
      return
    else
      failures+="${failures:+;} $words ($artifact_reason)"
    fi
  done < <(artifact_routes "$name")
  return 1
}

artifact_routes() {
  artifact_is_saved "$1" && echo 'artifactFolder|artifactFolder' && return
  jq --raw-output --arg name "$1" '.[$name][] | [([.kind, .url, .package, .image] | map(values) | join(" ")), .kind, .url, .package,
    .image, .version, .sha256, .keyUrl, .keyFingerprint, .codename] | map(. // "") | join("|")' "$artifact_table"
}

# The distribution's part in an artifact's first route: its package, or gpg and gpgv to trust another repository. It does without
# jq, which may not be there yet.
artifact_package() {
  local routes
  artifact_is_saved "$1" && return
  routes=$(<"$NODE_ETC/artifacts.json")
  # check_routes says so of a table that was cut off
  [[ $routes == *']}' && $routes =~ \"$1\":\[\{\"kind\":\"(distribution|apt)\",\"package\":\"([^\"]+)\" ]] || return 0
  case ${BASH_REMATCH[1]} in
    apt) missing_packages gpg gpgv ;;
    *) echo "${BASH_REMATCH[2]}" ;;
  esac
}

artifact_try() {
  local name=$1 status=0
  artifact_reason='' artifact_pin=''
  case $ROUTE_KIND in
    distribution) [[ " ${artifact_packages[*]} " == *" $ROUTE_PACKAGE "* ]] || apt_install "$ROUTE_PACKAGE" || status=$? ;;
    apt) artifact_from_repository "$name" || status=$? ;;
    download) artifact_download "$name" || status=$? ;;
    artifactFolder) wait_until 900 artifact_is_saved "$name" && artifact_from_folder "$name" || status=$? ;;
    image) artifact_unpack || status=$? ;;
    onImage) artifact_is_there "$name" || { [[ $name == weaveImages ]] && artifact_unpack; } || status=$? ;;
  esac
  artifact_reason=${artifact_reason:-${apt_reason:-it is not there}}
  return "$status"
}

artifact_is_there() {
  case $1 in
    zooKeeper) [[ -x /usr/share/zookeeper/bin/zkServer.sh ]] ;;
    mesos) command -v "${ROLE_PROGRAMS[@]}" ;;
    weaveImages) [[ -x /opt/weave/home/weave/weaver ]] ;;
    node) artifact_has_node ;;
  esac >/dev/null 2>&1
}

artifact_from_folder() {
  case $1 in
    weaveImages) artifact_unpack ;;
    node) artifact_unpack_node "$NODE_SAVED/node.tar.gz" ;;
    *) artifact_saved_package ;;
  esac
}

# A machine image may have an older Node. Deploys update the Node of a live machine, and a Node without a checksum is the owner's.
artifact_has_node() {
  local folder=/opt/cdktf-mesos-node
  [[ -x $folder/node ]] && { [[ -e $NODE_SECRETS/joined || ! -e $folder/sha256 ]] || artifact_is_pinned "$(<"$folder/sha256")"; }
}

# Takes the program from an archive of Node, if it runs here. The archive stays for save-artifacts.
artifact_unpack_node() {
  local folder=/opt/cdktf-mesos-node words
  mkdir -p "$folder"
  words=$(exec 2>&1 && tar --extract --to-stdout --wildcards --file "$1" '*/bin/node' >"$folder/new" && chmod 0755 "$folder/new" \
    && "$folder/new" --version) && [[ $words =~ ^v(2[6-9]|[3-9].)\. ]] && cp "$1" "$folder/node.tar.gz" && : >"$folder/sha256" \
    && sync "$folder"/* && mv "$folder/new" "$folder/node" && sha256sum <"$1" | cut -c -64 >"$folder/sha256" && return
  rm -f "$folder/new"
  artifact_reason="it must have Node 26 or newer for this machine, and fit on its disk, got ${words%%$'\n'*}"
  return 1
}

# Without a package from the same system, one from another system may fit.
artifact_saved_package() {
  local file files
  # shellcheck source=/dev/null
  files=("$NODE_SAVED/mesos-$(source /etc/os-release && echo "$ID-${VERSION_ID:-}").deb")
  [[ -e ${files[0]} ]] || files=("$NODE_SAVED"/*.deb) artifact_reason="it has no package for this system"
  for file in "${files[@]}"; do apt_install "$file" && return; done
}

# Unpacks Weave's image to /opt/weave, which is never there in part. Only follow-lock gives its routes a checksum.
artifact_unpack() {
  local new=/opt/weave.new words
  rm -rf "$new"
  mkdir -p "$new"
  if artifact_is_saved weaveImages; then
    tar --extract --no-same-owner --file "$NODE_SAVED/weave.tar.gz" --directory "$new" || return
  elif ! artifact_from_docker "$new" &>/dev/null </dev/null; then
    if [[ -z $ROUTE_IMAGE ]] || ! words=$("$NODE_ROOT/bin/unpack-image" "$ROUTE_IMAGE" "$new" 2>&1 </dev/null); then
      artifact_reason=${words:+${words##*$'\n'}}
      rm -rf "$new"
      return 1
    fi
    artifact_pin=${ROUTE_IMAGE%@*}@${words##*$'\n'}
  fi
  if [[ ! -x $new/home/weave/weaver ]]; then
    artifact_reason="it has no /home/weave/weaver"
  elif [[ -n $ROUTE_SHA256 && $(image_identity "$new") != "$ROUTE_SHA256" ]]; then
    artifact_reason="it has other files"
  else
    chmod 0700 "$new" && rm -rf /opt/weave && mv "$new" /opt/weave
    return
  fi
  rm -rf "$new"
  return 1
}

# A machine image may have Weave in its Docker, and be in a network without a registry.
artifact_from_docker() {
  local container status=0
  [[ -s $NODE_STATE/artifacts/docker || -z $ROUTE_IMAGE ]] && systemctl --quiet is-active docker.service || return
  container=$(docker create --pull never "${ROUTE_IMAGE:-$(docker images --format '{{.Repository}}:{{.Tag}}' | grep -m 1 /weave:)}") || return
  docker export "$container" | tar --extract --directory "$1" || status=$?
  docker rm --volumes "$container"
  return "$status"
}
