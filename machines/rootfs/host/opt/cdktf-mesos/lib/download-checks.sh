# shellcheck shell=bash
# Checks that a new host can download what its setup needs. Sourced after apt.sh and role.sh.
#
# It asks with apt's own program, because curl may not be installed yet. Any answer that leaves a doubt counts as good.

UNREACHABLE="Could not resolve|Temporary failure resolving|Could not connect|Unable to connect|Cannot initiate the connection"
MISSING=' 4(04|10)  '

# Prints why a URL certainly cannot be downloaded, or else "ok". The wrong size ends the download at once: probe PATTERN URL FILE
probe() {
  local output
  output=$(LC_ALL=C timeout 45 /usr/lib/apt/apt-helper --option Acquire::Retries=1 --option Acquire::http::Timeout=10 \
    --option APT::Sandbox::User=root download-file "$2" "$3" Checksum-FileSize:1 2>&1 </dev/null) || true
  # without the login that a URL may have
  [[ $2 =~ //([^/]*@)?([^/]*) ]] || true
  grep --extended-regexp --only-matching --max-count=1 "($1)[^[]*" <<<"$output" | sed "s/ *$//; s/  */ /g; s|^ *|${BASH_REMATCH[2]:-apt}: |" \
    || echo ok
}

# Prints the reasons and succeeds if no URL can be downloaded. The others are tried, in parallel, only if the first one fails.
all_fail() ( # PATTERN URL…
  local work url number=0
  work=$(mktemp --directory) || exit
  trap 'rm -r "$work"' EXIT
  probe "$1" "$2" "$work/first" >"$work/reasons"
  if [[ $(<"$work/reasons") == ok ]]; then exit 1; fi
  for url in "${@:3}"; do
    number=$((number + 1))
    probe "$1" "$url" "$work/$number" >>"$work/reasons" &
  done
  wait
  ! grep --quiet --line-regexp ok "$work/reasons" && awk '!seen[$1]++ { printf "%s%s", (NR > 1 ? "; " : ""), $0 }' "$work/reasons"
)

# A new server's network may not be ready yet, so this tries for half a minute. Sets `reasons`: fail_repeatedly PATTERN URL…
fail_repeatedly() {
  ! wait_until 30 one_works "$@"
}

one_works() {
  ! reasons=$(all_fail "$@")
}

check_repositories() {
  local urls reasons
  [[ -n $(missing_packages "${ROLE_PACKAGES[@]}") ]] || return 0
  mapfile -t urls < <(apt-get update --print-uris | sed -n "s/^'\([^']*InRelease\)'.*/\1/p")
  if ((${#urls[@]} > 0)) && fail_repeatedly "$UNREACHABLE" "${urls[@]}"; then
    node_log "apt reaches none of its repositories ($reasons); check the host's DNS, firewall and proxy with: sudo apt-get update"
  fi
}

check_artifact() { # NAME URL…
  local name=$1 urls=("${@:2}") pattern="$UNREACHABLE|$MISSING" reasons
  [[ " weaveImages node ${ROLE_ARTIFACTS[*]} " == *" $name "* && ! -s $NODE_STATE/artifacts/$name ]] || return 0
  if [[ $name == node && -x /opt/cdktf-mesos-node/node ]]; then return; fi
  # 'artifactFolder' has come with the upload
  if [[ -d $NODE_ROOT/saved && $name != zooKeeper ]]; then return; fi
  if [[ $name == weaveImages ]]; then
    # Docker's settings may name other sources, and a registry shows its images only after a login.
    if grep --quiet --no-messages registr /etc/docker/daemon.json; then return; fi
    pattern=$UNREACHABLE
  fi
  # shellcheck source=/dev/null
  source /etc/os-release
  if fail_repeatedly "$pattern" "${urls[@]//@CODENAME@/$VERSION_CODENAME}"; then
    node_log "no source of 'artifacts.$name' answers ($reasons); correct the source or name another, or check the host's DNS, firewall and proxy"
  fi
}

# shared-host-files.ts writes the list.
check_downloads() {
  local words
  check_repositories &
  while read -ra words; do check_artifact "${words[@]}" & done <"$NODE_ROOT/lib/source-urls"
  wait
}
