# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # artifacts.sh reads artifact_pin, and apt.sh sets apt_pin
# Artifacts that are files, or come from a repository of their own. Sourced after artifacts.sh.

# A host that takes the connection and then says nothing is given up like one that is gone; HTTPS never becomes HTTP.
download() {
  local words redirects=http,https
  if [[ $1 == https:* ]]; then redirects=https; fi
  words=$(curl --fail --silent --show-error --location --proto-redir "=$redirects" --connect-timeout 10 --speed-limit 1024 \
    --speed-time 20 --max-time 600 --retry 2 --output "$2" "$1" 2>&1) && return
  artifact_reason=${words##*$'\n'}
  return 1
}

artifact_download() {
  local name=$1 directory status=0
  directory=$(mktemp --directory)
  artifact_fetch "$name" "$directory/${ROUTE_URL##*/}" || status=$?
  rm -r "$directory"
  return "$status"
}

# A wrong checksum is no ordinary failure: somebody has changed the file, and the boot stops here.
artifact_fetch() {
  local name=$1 file=$2 sum
  download "$ROUTE_URL" "$file" || return
  sum=$(sha256sum <"$file")
  [[ ${sum%% *} == "$ROUTE_SHA256" ]] \
    || node_die "'artifacts.$name' must be what its sha256 says, got another file from $ROUTE_URL;" \
      "wanted $ROUTE_SHA256, got ${sum%% *}"
  artifact_pin="$ROUTE_URL $ROUTE_SHA256"
  case $name,$file in
    node,*) artifact_unpack_node "$file" ;;
    *.deb) apt_install "$file" ;;
    *) artifact_reason="only a .deb can be installed" && return 1 ;;
  esac
}

# A wrong signature stops the boot, like a wrong checksum. A source with another key is skipped: its publisher may have replaced ours.
artifact_from_repository() {
  local keys status=1 key=/etc/apt/keyrings/cdktf-mesos.asc
  { command -v gpg && command -v gpgv; } >/dev/null || apt_install gpg gpgv || return
  install -d -m 0755 "$(dirname "$key")"
  if ! download "$ROUTE_KEY_URL" "$key" || ! keys=$(apt_keys "$key" | grep .); then
    artifact_reason=${artifact_reason:-$ROUTE_KEY_URL has no key}
  elif [[ $keys == *"$ROUTE_KEY:r"* ]]; then
    apt_wrong="its key is revoked"
  # The file must hold the key we know, and no other: apt would trust them all.
  elif [[ ${keys%:*} != "$ROUTE_KEY" ]]; then
    artifact_reason="its key must have the fingerprint $ROUTE_KEY, got ${keys//$'\n'/ }"
  elif apt_install_from "$ROUTE_URL" "$key" "$ROUTE_PACKAGE" "$ROUTE_VERSION"; then
    status=0 artifact_pin=$apt_pin
  fi
  rm -f "$key"
  [[ -z $apt_wrong ]] || node_die "'artifacts.$1' must have a valid signature, got a wrong one from $ROUTE_URL ($apt_wrong);" \
    "find out why before you name another source"
  return "$status"
}
