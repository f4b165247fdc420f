# shellcheck shell=bash
# Makes the files that HAProxy reads from an agent's routes and certificates. Sourced after router.sh and certificates.sh; holds functions
# and paths only.

CONFIGURATION_FOLDER=$ROUTER_RUN/private
CONFIGURATION=$CONFIGURATION_FOLDER/haproxy.cfg
CONFIGURATION_LIST=$CONFIGURATION_FOLDER/certificates.list

# Writes a file for each certificate, and prints "FILE HOST". The first one is for all other names, and browsers warn of it.
configuration_certificates() {
  local host kind id pem name end chain file key='' default=$CONFIGURATION_FOLDER/default.pem
  local -A files=() chains=()
  if [[ ! -e $default ]]; then
    openssl req -x509 -config /dev/null -days 3650 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=none \
      >"$default.new" 2>/dev/null
    mv "$default.new" "$default"
  fi
  echo "$default"
  # After a change of the key, the old certificate stays until the new one has come.
  if [[ -e $CONFIGURATION_LIST ]]; then
    while read -r file host; do
      if [[ $file == */ordered-* ]]; then files[x$host]=$file; fi
    done <"$CONFIGURATION_LIST"
  fi
  # A file is written only once, so a repaired chain, which is shorter, needs another name.
  while read -r name id _ end chain; do
    files[x$name]=$CONFIGURATION_FOLDER/ordered-${name/\*/_}-$id-${#chain}-$end.pem chains[x$name]=$chain
  done <"$CERTIFICATES"
  # shellcheck disable=SC2016 # jq expands $settings
  router_jq 'routes($settings[0]) | map(select(.certificate != "none")) | unique_by(.host)[]
    | "\(.host) \(.certificate) \(.pemId) \(.pem // "" | @base64)"' <"$CONFIGURATION_FOLDER/routes" | while read -r host kind id pem; do
    if [[ $kind == own ]]; then file=$CONFIGURATION_FOLDER/own-$id.pem; else file=${files[x$host]-}; fi
    if [[ -z $file ]]; then continue; fi
    if [[ ! -e $file ]]; then
      if [[ $kind != own && -z $key ]]; then key=$(certificates_key routes); fi
      if [[ $kind == own ]]; then base64 --decode <<<"$pem"; else echo "$key" && base64 --decode <<<"${chains[x$host]}"; fi >"$file.new"
      mv "$file.new" "$file"
    fi
    echo "$file $host"
  done
}

# Writes $CONFIGURATION if HAProxy accepts it, and prints its id: configuration_write THUMBPRINT
#
# The id also changes with the packages of the machine, so that a reload brings the fixes of HAProxy and its libraries.
configuration_write() {
  local list text id file
  local -A listed=()
  list=$(configuration_certificates) || return
  # shellcheck disable=SC2016 # jq expands these
  text=$(router_jq 'include "haproxy"; routes($settings[0]) | configuration($settings[0]; $ARGS.named; $thumbprint;
    $list | split("\n") | map({key: (split(" ")[1] // ""), value: true}) | from_entries)' --arg thumbprint "$1" --rawfile list <(echo "$list") \
    --arg root "$ROUTER_ROOT" --arg run "$ROUTER_RUN" --arg health "$ROUTER_HEALTH_PATH" --arg state "$ROUTER_STATE_PATH" \
    <"$CONFIGURATION_FOLDER/routes") || return
  id=$(router_id "$list$text$(<"$ROUTER_ROOT/lib/copies.lua")$(stat --format=%Y /var/lib/dpkg/status 2>/dev/null)")
  printf '%s\n' "$list" >"$CONFIGURATION_LIST.new"
  sed "s/ @ID@ / $id /" < <(echo "$text") >"$CONFIGURATION.new"
  # The old list stays until the new one is accepted, as HAProxy may have to restart with it.
  sed "s| $CONFIGURATION_LIST | $CONFIGURATION_LIST.new |" "$CONFIGURATION.new" >"$CONFIGURATION.check"
  haproxy -c -f "$CONFIGURATION.check" >"$CONFIGURATION.log" 2>&1 || {
    grep --max-count=3 ALERT "$CONFIGURATION.log" >&2
    return 1
  }
  mv "$CONFIGURATION_LIST.new" "$CONFIGURATION_LIST"
  mv "$CONFIGURATION.new" "$CONFIGURATION"
  cp "$CONFIGURATION_FOLDER/routes" "$CONFIGURATION_FOLDER/applied"
  while read -r file _; do listed[$file]=yes; done <"$CONFIGURATION_LIST"
  for file in "$CONFIGURATION_FOLDER"/*.pem; do
    if [[ -z ${listed[$file]-} ]]; then rm "$file"; fi
  done
  echo "$id"
}
