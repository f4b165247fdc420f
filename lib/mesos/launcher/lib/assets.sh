# shellcheck shell=bash
# Has the Mesos master on this host serve files at /assets, where agents can reach them in every setup. It asks for no password there.
# Sourced after launcher.sh and mesos.sh; holds functions and a path only.

# The links in the folder of the web UI, and the folders that were made for them, the deepest first: a package may lack the web UI.
ASSETS_MADE=$LAUNCHER_ROOT/etc/assets

# Serves a file or a folder: assets_link NAME PATH
assets_link() {
  local assets made link
  link=$(grep --no-messages --max-count 1 "/assets/$1\$" "$ASSETS_MADE") || true
  if [[ -L $link ]]; then return; fi
  assets=$(mesos_read "$(launcher_own_address):$MESOS_MASTER_PORT/flags" '.flags.webui_dir // empty')/assets || return
  [[ $assets == /?*/assets ]] || return
  made=$(LC_ALL=C mkdir --parents --verbose "$assets" | sed -n "s/^[^']*'\(.*\)'$/\1/p" | tac) || return
  printf '%s\n' "$assets/$1" "$made" >>"$ASSETS_MADE"
  ln --symbolic --force --no-dereference "$2" "$assets/$1"
}

# Removes a link, and the folders that nothing needs then: assets_unlink NAME
assets_unlink() {
  local path
  [[ -e $ASSETS_MADE ]] || return 0
  grep "/assets/$1\$" "$ASSETS_MADE" | xargs --no-run-if-empty --delimiter '\n' rm -f || true
  while read -r path; do
    if [[ -d $path && ! -L $path ]]; then rmdir "$path" 2>/dev/null || true; fi
  done <"$ASSETS_MADE"
}
