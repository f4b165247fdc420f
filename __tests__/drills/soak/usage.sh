# shellcheck shell=bash
# Prints what a machine uses now, as lines of KIND AMOUNT OWNER. The owner is a control group or a folder; sizes are in KiB.

# Folders that others limit: Mesos removes old sandboxes with their records, and journald old logs.
readonly LIMITED=(--exclude=/var/lib/mesos/agent/{slaves,meta} --exclude={/run,/var}/log/journal)
readonly FOLDERS=(/etc /opt /run /tmp /var/lib/* /var/log /var/tmp)

for process in /proc/[0-9]*; do
  { groups=$(<"$process/cgroup") && read -r _ resident shared _ <"$process/statm"; } 2>/dev/null || continue
  group=${groups##*0::} descriptors=("$process"/fd/*)
  printf '%s\n' "processes 1 $group" "descriptors ${#descriptors[@]} $group" "memory $((4 * (resident - shared))) $group"
done

# Files come and go while du counts.
du --summarize --one-file-system --inodes "${LIMITED[@]}" "${FOLDERS[@]}" 2>/dev/null | sed 's/^/files /'
du --summarize --one-file-system --block-size=1K "${LIMITED[@]}" "${FOLDERS[@]}" 2>/dev/null | sed 's/^/disk /'
echo "mounts $(wc -l </proc/1/mountinfo) /"
echo "interfaces $(ip -oneline link | wc -l) /"
echo "groups $(find /sys/fs/cgroup -type d 2>/dev/null | wc -l) /"
