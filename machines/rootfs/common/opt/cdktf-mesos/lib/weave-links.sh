# shellcheck shell=bash
# The links of Weave on this machine, and the rules by which it forwards their packets. Sourced after node.sh, with IMAGE.

# It exists if this machine forwarded nothing before Weave started.
LINKS_FORWARDING=/run/cdktf-mesos-forwarding

# A bridge keeps the kind it was made with until the machine reboots, and Weave refuses to start with the other one.
links_have_fast_path() {
  [[ -e /sys/class/net/datapath ]] || { [[ ! -e /sys/class/net/weave ]] && modprobe --quiet openvswitch; }
}

# Tasks reach other networks only if the machine forwards. One that did not forward before must not become a router for anybody else.
# The rule for that is the last one, so programs that are installed later, such as Docker, can put theirs in front.
links_forward() {
  local rule=(FORWARD ! --in-interface weave ! --out-interface weave --match comment --comment 'only Weave Net is forwarded' --jump DROP)
  if [[ $(sysctl --values net.ipv4.ip_forward) == 0 ]]; then touch "$LINKS_FORWARDING"; fi
  [[ -e $LINKS_FORWARDING ]] || return 0
  iptables --wait --check "${rule[@]}" 2>/dev/null || iptables --wait --append "${rule[@]}"
  sysctl --quiet net.ipv4.ip_forward=1
}

# Weave allows its packets in iptables-nft. Legacy rules, such as the policy of an older Docker, would drop them all the same.
links_forward_legacy() {
  local match
  grep -qsx filter /proc/net/ip_tables_names || return 0
  for match in '-i weave' '-o weave -m conntrack --ctstate RELATED,ESTABLISHED'; do
    # shellcheck disable=SC2086 # several words
    iptables-legacy --wait --check FORWARD $match -j ACCEPT 2>/dev/null || iptables-legacy --wait --insert FORWARD $match -j ACCEPT
  done
}

links_remove() {
  local link
  for link in /sys/class/net/{weave,vethwe*,vxlan-6784}; do
    if [[ -e $link ]]; then ip link delete "${link##*/}" 2>/dev/null || true; fi
  done
  if [[ -e /sys/class/net/datapath ]]; then "$IMAGE/usr/bin/weaveutil" delete-datapath datapath || true; fi
  links_remove_rules iptables-nft
  # asking for legacy tables would create them
  if [[ -n $(cat /proc/net/ip_tables_names 2>/dev/null) ]]; then links_remove_rules iptables-legacy; fi
  if [[ -e $LINKS_FORWARDING ]]; then
    if ! systemctl --quiet is-active docker.service; then sysctl --quiet net.ipv4.ip_forward=0; fi
    rm "$LINKS_FORWARDING"
  fi
}

# Deletes the rules and chains of Weave one by one, so that those of others stay as they are: links_remove_rules IPTABLES
links_remove_rules() {
  local table
  for table in filter nat mangle; do
    "$1-save" 2>/dev/null | sed -n "/^\*$table\$/,/^COMMIT/p" | sed -En '
      /^-A (WEAVE|(INPUT|OUTPUT|FORWARD|POSTROUTING) .*(-j WEAVE|Weave Net control port))|^-A FORWARD .*-[io] weave /s/^-A/-D/p
      /^-A OUTPUT ! -p esp -m policy --dir out --pol none (-m mark --mark 0x20000\S+ )?-j DROP$/s/^-A/-D/p
      s/^:(WEAVE[^ ]*) .*/-X \1/p' | LC_ALL=C sort --stable --key=1,1 | xargs --no-run-if-empty -L 1 "$1" --wait --table "$table" || true
  done
}
