# shellcheck shell=bash
# A task with volumes: appends numbered lines to a file, with its version and the time of its start. Like a database that takes its time,
# it goes on until it is killed. If another replica wrote meanwhile, a number would be there twice.
set -eu
trap '' TERM

# the other volume must have the image's file, and be read-only
test -s /etc/traefik/traefik.toml
if touch /etc/traefik/written 2>/dev/null; then exit 1; fi

# its other mounts must be in place too
test /var/lib/part -ef /var/lib/lines/part
grep -q hello /etc/greeting
grep -q ' /scratch tmpfs ' /proc/mounts
grep -q printer.example.com /etc/hosts

file=/var/lib/lines/lines
start=$(date +%s)
touch "$file"
number=$(wc -l <"$file")
# A sleep that needs no process: drills enter a container by its newest process, which must stay.
exec {never}<> <(:)
while :; do
  number=$((number + 1))
  echo "$number $VERSION $start" >>"$file"
  read -r -t 0.5 -u "$never" || true
done
