# shellcheck shell=bash
# Prints the commands by which the owner of a host opens its firewall. Sourced after node.sh.
#
# The caller sets the traffic: `way` (in, out, through or to-task), `interface`, `protocol`, `port`, and `networks`, which is empty for all.
# It also sets the rule that blocks it: `program`, `family`, `table`, `chain` and `rule`, and what it has `dropped`: request or answer.
# Weave's network is opened as a whole, because tasks get any port.
# shellcheck disable=SC2154

# The firewall that the rule belongs to: ufw, firewalld, nft, or a variant of iptables.
commands_firewall() {
  # no command of ufw comes before its before.rules
  if [[ $dropped,$program == request,iptables-* && ($chain =~ ^ufw-(user|reject|skip|after) || $rule == -P*) && $COPY_RULES == *"-A ufw-before-input "* ]]; then
    echo ufw
  elif [[ $dropped == request && $way != out && ($table == firewalld || ($program == iptables-* && $COPY_RULES == *":INPUT_ZONES "*)) ]]; then
    echo firewalld
  elif [[ $program == iptables-* && $(iptables --version) == *"($(sed 's/.*-//; s/nft/nf_tables/' <<<"$program"))" ]]; then
    echo iptables
  else
    echo "$program"
  fi
}

# Prints lines `open COMMAND`, and `keep COMMAND` for what must follow all of them: commands_for FIREWALL
commands_for() {
  local network
  for network in ${networks:-any}; do
    if [[ $network == any || $network == 0.0.0.0/0 ]]; then network=''; fi
    "commands_${1%%-*}" "$1"
  done
}

commands_ufw() {
  local allow=allow
  # the first rule that matches decides
  if [[ $chain == ufw-user-* ]]; then allow="prepend allow"; fi
  case $way,$interface,$protocol in
    through,*) echo "open sudo ufw route $allow in on weave" ;;
    to-task,*) echo "open sudo ufw route $allow out on weave from ${network:-any}" ;;
    *,weave,*) echo "open sudo ufw $allow $way on weave" ;;
    *,tcp | *,udp) echo "open sudo ufw $allow $way proto $protocol from ${network:-any} to any port $port" ;;
    *,50) echo "open sudo ufw $allow $way proto esp from any to any" ;;
    # older versions have no name for VRRP
    *) echo "open sudo ufw $allow $way from ${network:-any}" ;;
  esac
}

commands_firewalld() {
  local zone what="port port=$port protocol=$protocol" first='' add
  if [[ $interface == weave || $way == through || $way == to-task ]]; then
    add="--zone=trusted --change-interface=weave"
  else
    if [[ $chain =~ ^(filter_)?IN_([^_]+)(_deny|_pre|_post)?$ ]]; then
      zone=${BASH_REMATCH[2]}
    else
      zone=$(firewall-cmd --get-zone-of-interface="$interface" 2>/dev/null) || zone=$(firewall-cmd --get-default-zone)
    fi
    if ((port == 0)); then what="protocol value=$protocol"; fi
    if [[ $chain =~ _(deny|pre)$ ]]; then first=" priority=-32768"; fi
    if [[ -n $network$first ]]; then
      add="--zone=$zone --add-rich-rule='rule$first family=ipv4${network:+ source address=$network} $what accept'"
    elif ((port == 0)); then
      add="--zone=$zone --add-protocol=$protocol"
    else
      add="--zone=$zone --add-port=$port/$protocol"
    fi
  fi
  printf '%s\n' "open sudo firewall-cmd --permanent $add" "keep sudo firewall-cmd --reload"
}

# A save of the live rules would keep the node's too. iptables 1.8.7 writes one of Weave's so that it drops all outgoing packets.
commands_iptables() {
  local program=$1 match="-p $protocol" file=/etc/iptables/rules.v4 section="/^\*$table/,/^COMMIT/"
  if [[ $table != filter ]]; then program+=" -t $table"; fi
  if ((port > 0)); then match+=" --dport $port"; fi
  case $dropped,$way,$interface in
    answer,*) match="-m conntrack --ctstate RELATED,ESTABLISHED" ;;
    *,to-task,*) match="-o weave -m conntrack --ctstate DNAT" ;;
    *,through,* | *,in,weave) match="-i weave" ;;
    *,out,weave) match="-o weave" ;;
    *) match="${network:+-s $network }$match" ;;
  esac
  echo "open sudo $program -I $chain $match -j ACCEPT"
  if [[ $1 == iptables && $(sed -n "${section}p" "$file" 2>/dev/null) == *$'\n'":$chain "* ]]; then
    printf '%s\n' "keep sudo sed -i '${section}s|^COMMIT|-I $chain $match -j ACCEPT\n&|' $file"
  else
    echo "keep # add the same rules to the file from which this host loads iptables at boot; do not save the live rules, which include Weave's"
  fi
}

commands_nft() {
  local insert="open sudo nft insert rule $family $table $chain" match="meta l4proto $protocol"
  if ((port > 0)); then match="$protocol dport $port"; fi
  case $dropped,$way,$interface in
    answer,*) echo "$insert ct state established,related accept" ;;
    *,to-task,*) echo "$insert oifname weave ct status dnat accept" ;;
    *,through,*) printf '%s\n' "$insert iifname weave accept" "$insert oifname weave ct state established,related accept" ;;
    *,in,weave) echo "$insert iifname weave accept" ;;
    *,out,weave) echo "$insert oifname weave accept" ;;
    *) echo "$insert ${network:+ip saddr $network }$match accept" ;;
  esac
  echo "keep # add the same rules to /etc/nftables.conf, or they are gone after a boot"
}
