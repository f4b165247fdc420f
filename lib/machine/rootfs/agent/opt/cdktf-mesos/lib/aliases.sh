# shellcheck shell=bash
# Turns the masters' table of names into files for the name servers of containers. Sourced after node.sh and services.sh.
#
# `launcher/names/name-table.ts` describes the table.

readonly ALIASES=/run/cdktf-mesos-aliases

# Runs a command while no other process changes the files, or starts a server: aliases_locked COMMAND…
aliases_locked() {
  { flock 8 && "$@"; } 8>"$ALIASES/lock"
}

# Asks all masters for their tables, which go into a folder of the caller: aliases_fetch FOLDER
aliases_fetch() {
  rm -f "$1"/*.table
  mesos_get "{${MASTERS// /,}}:5050/assets/cdktf-mesos-names" --parallel --parallel-immediate --connect-timeout 1 --max-time 3 \
    --output "$1/#1.table" 2>/dev/null || true
}

# Takes the newest of the fetched tables, as a master whose launcher has stopped keeps serving an old one: aliases_apply FOLDER
aliases_apply() {
  local file time newest=0 chosen='' folder changed=''
  for file in "$ALIASES/table" "$1"/*.table; do
    if [[ ! -s $file ]] || ! read -r time <"$file" || [[ ! $time =~ ^[0-9]+$ ]]; then continue; fi
    # A clock that was ahead must not keep its table in place.
    if [[ $file == "$ALIASES/table" ]] && ((time > EPOCHSECONDS)); then time=0; fi
    # A download that broke off lacks the last line.
    if ((time >= newest)) && [[ $(<"$file") == *$'\n.' ]]; then newest=$time chosen=$file; fi
  done
  [[ -n $chosen ]] || return 0
  local before='' table
  if [[ -e $ALIASES/table ]]; then before=$(<"$ALIASES/table"); fi
  table=$(<"$chosen")
  for folder in "$ALIASES"/applications/*/; do
    if [[ ! -d $folder || (${table#*$'\n'} == "${before#*$'\n'}" && -e $folder/hosts) ]]; then continue; fi
    if aliases_write "${folder%/}" <<<"$table"; then changed=yes; fi
  done
  if [[ -n $changed ]]; then systemctl kill --signal=SIGHUP 'mesos-aliases@*.service' || true; fi
  printf '%s\n' "$table" >"$ALIASES/table"
}

# Writes the files of an application, and fails if the table lacks it. `server=/NAME/` keeps dnsmasq from passing on any question about
# a name, and the line after it exempts the names below: an alias `app` must not hide `example.app`.
aliases_write() { # FOLDER
  (cd "$1" && awk -v application="${1##*/}" '
    BEGIN { printf "" >"hosts.new"; printf "" >"servers.new" }
    $1 == application { declared = 1; aliases[$2] }
    NR > 1 && NF > 1 && ($1 == application || $1 == "*" && !($2 in aliases)) {
      if (!seen[$2]++) printf "server=/%s/\nserver=/*.%s/#\n", $2, $2 >"servers.new"
      if (NF > 2) print $3, $2 >"hosts.new"
    }
    END { exit !declared }' && mv servers.new servers && mv hosts.new hosts)
}
