# shellcheck shell=bash
# Waits until a service has stopped everywhere. Sourced after periods.sh, mesos.sh and view.sh; holds functions only.

# Waits until nothing of a service runs, and ends what other masters or nobody look after. Prints what still runs after that: its
# frameworks, one a line, or "unknown" if no leading master answers.
gone_await() {
  local name=$1 left looks=0 tries=0
  while ((tries < 15 && looks < SETTLE_SEC + 15)); do
    left=$(gone_owners "$name")
    if [[ -z $left ]]; then return; fi
    looks=$((looks + 1))
    if [[ $left == settling* ]]; then left=${left#settling}; else tries=$((tries + 1)); fi
    left=${left#$'\n'}
    # What this host has just stopped is gone within a second or two.
    if [[ -n $left && $left != unknown ]] && ((looks > 3)); then mesos_end_frameworks "$name" "$left"; fi
    sleep 1
  done
  echo "$left"
}

# The frameworks that run a service, one a line, or "unknown" if no leading master answers. The first line is "settling" while the
# leader lacks agents, which may return with tasks of the service.
gone_owners() {
  local name=$1 leader elected lacking now
  VIEW_SEC=0 view_refresh
  launcher_now now
  read -r _ _ leader elected lacking <"$VIEW" || true
  if [[ -n $leader ]] && ((lacking > 0 && now - elected < SETTLE_SEC)); then echo settling; fi
  sed -nE "1s/^view [0-9]+$/unknown/p; s/^task $name-[0-9]+-[0-9]{14} (\S+) .*/\1/p" "$VIEW" | sort --unique
}
