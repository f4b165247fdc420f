# shellcheck shell=bash
# A task that takes three times its memory once the file /dev/shm/grow exists. It ends only if the kernel does not allow that.

# A sleep that needs no process: drills enter a container by its newest process, which must stay.
exec {never}<> <(:)
until [[ -e /dev/shm/grow ]]; do read -r -t 1 -u "$never"; done
# tail keeps everything until the line ends
head --bytes="$((MEMORY_MIB * 3))M" /dev/zero | tail --lines=1 >/dev/null || exit
read -r -u "$never"
