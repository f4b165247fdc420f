# shellcheck shell=bash
# Notes which packages, users and groups come to a host with its node, so that only these are removed with it. Sourced after node.sh.

INVENTORY=$NODE_STATE/host

# A line `package NAME`, `user NAME` or `group NAME` for each that is there. That includes packages that are being updated, and removed
# ones whose settings are left.
inventory_now() {
  {
    dpkg-query --show --showformat '${db:Status-Status} package ${Package}\n' | sed '/^not-installed /d; s/^[^ ]* //'
    sed 's/^\([^:]*\):.*/user \1/' /etc/passwd
    sed 's/^\([^:]*\):.*/group \1/' /etc/group
  } | LC_ALL=C sort --unique
}

# A list that an interrupted setup has left stays in use: it is from before the first package came.
inventory_begin() {
  mkdir -p "$INVENTORY"
  if [[ ! -e $INVENTORY/before ]]; then
    inventory_now >"$INVENTORY/before.new"
    mv "$INVENTORY/before.new" "$INVENTORY/before"
  fi
}

# Other programs may have installed packages meanwhile, which correct-inventory takes off the list.
inventory_end() {
  if [[ -e $INVENTORY/before ]]; then
    inventory_now | LC_ALL=C comm -13 "$INVENTORY/before" - >>"$INVENTORY/came"
    rm "$INVENTORY/before"
  fi
  bash "${BASH_SOURCE[0]%/*}/../bin/correct-inventory"
}

# Whether the host's own resolv.conf has been saved. It may be a relative link, which leads nowhere from here.
inventory_has_resolver() {
  [[ -e $INVENTORY/resolv.conf || -L $INVENTORY/resolv.conf ]]
}

# Names of a kind that came with the node, one a line: inventory_came package|user|group
inventory_came() {
  sed -n "s/^$1 //p" "$INVENTORY/came"
}

# Those of them that are still on this host: inventory_left package|user|group
inventory_left() {
  LC_ALL=C comm -12 <(LC_ALL=C sort --unique "$INVENTORY/came") <(inventory_now) | sed -n "s/^$1 //p"
}

# Purges packages. dpkg keeps those that others need by now.
inventory_purge() {
  (($# > 0)) || return 0
  wait_until 300 inventory_try_purge "$@" || node_die "another program has been installing packages for 5 minutes; try again"
}

# Fails only while dpkg is locked. Only dpkg can tell that: flock does not see its kind of lock.
inventory_try_purge() {
  [[ $(LC_ALL=C DEBIAN_FRONTEND=noninteractive dpkg --purge --abort-after=9999 "$@" </dev/null 2>&1) != *'locked by another process'* ]]
}
