# shellcheck shell=bash
# The state of an agent's volumes, and of their last backups. Sourced after node.sh; defines functions and paths only.

# A file for each volume that is here now, with its folder, and its disk and device if it has one.
VOLUMES_HELD=$NODE_ETC/held-volumes
# A file for each volume of which a backup was tried: "ok" or "failed", and the time of the last one that succeeded.
VOLUMES_BACKUPS=$NODE_STATE/backups

volume_state() { # FOLDER DISK
  if [[ -n $2 ]] && ! mountpoint --quiet "$1"; then
    echo no-disk
  elif [[ ! -d $1 || (-e $1/filled && ! -d $1/data) ]]; then
    echo no-data
  else
    echo ok
  fi
}

# Prints a line for each volume: name, state, the used and the free bytes of its file system, and the two fields of its backups.
volumes_status() {
  local file folder disk state unit total unused free backup
  for file in "$VOLUMES_HELD"/*; do
    { read -r folder disk _ <"$file"; } 2>/dev/null || continue
    state=$(volume_state "$folder" "$disk") unit=0 total=0 unused=0 free=0 backup=''
    if [[ $state == ok ]]; then read -r unit total unused free < <(stat --file-system --format='%S %b %f %a' "$folder"); fi
    { read -r backup <"$VOLUMES_BACKUPS/${file##*/}"; } 2>/dev/null || true
    echo "${file##*/} $state $((unit * (total - unused))) $((unit * free)) ${backup:-none 0}"
  done
}

# The same in the format of Prometheus.
volumes_metrics() {
  volumes_status | awk -v agent="$NODE_ADDRESS" '
    function metric(name, value) { printf "mesos_volume_%s{agent=\"%s\",volume=\"%s\"} %s\n", name, agent, $1, value }
    { metric("present", $2 == "ok") }
    $2 == "ok" { metric("used_bytes", $3); metric("free_bytes", $4) }
    $5 != "none" { metric("backup_failed", $5 == "failed"); metric("backup_timestamp_seconds", $6) }'
}

# Records how a backup has ended: volume_note_backup NAME ok|failed [TIME]. A volume that has moved here brings the TIME of its last one.
volume_note_backup() {
  local file=$VOLUMES_BACKUPS/$1 last=0
  { read -r _ last <"$file"; } 2>/dev/null || true
  if [[ $2 == ok ]]; then last=$(date +%s); fi
  node_write "$file" 0644 echo "$2 ${3:-$last}"
}
