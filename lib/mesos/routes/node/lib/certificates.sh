# shellcheck shell=bash
# The keys and certificates of routes. Sourced after router.sh; holds functions and a path only.
#
# All machines derive the same keys from one secret, so only certificates travel, and those are public. A machine keeps the newest one of
# each name in one file: NAME KEY_ID RENEW_AT END CHAIN on each line, with the chain in base64.

CERTIFICATES=$ROUTER_STATE/certificates

# A key of P-256, which is always valid if it begins with zeros: certificates_key PURPOSE
#
# Another authority gets other keys, so that no certificate of a test server stays in use.
certificates_key() {
  local sum
  read -r sum _ < <(sha256sum <<<"$1:$(router_setting '[.acmeServer, .keyVersion] | tojson'):$(<"$ROUTER_ETC/secret")")
  sum=00${sum:2}
  basenc --base16 --decode <<<"30310201010420${sum^^}A00A06082A8648CE3D030107" | openssl ec -inform DER 2>/dev/null
}

# Sets the variables that the functions below need.
certificates_load() {
  certificates_public=$(certificates_key routes | openssl ec -pubout 2>/dev/null)
  certificates_key_id=$(router_id "$certificates_public")
}

# Prints the thumbprint of the account, which follows the token in the answer to a challenge: https://www.rfc-editor.org/rfc/rfc8555#section-8.1
certificates_thumbprint() {
  local point half parts=()
  point=$(certificates_key account | openssl ec -pubout -outform DER 2>/dev/null | tail --bytes=64 | basenc --base16 --wrap=0)
  for half in "${point:0:64}" "${point:64}"; do
    parts+=("$(basenc --base16 --decode <<<"$half" | basenc --base64url | tr -d '=\n')")
  done
  printf '{"crv":"P-256","kty":"EC","x":"%s","y":"%s"}' "${parts[@]}" | openssl dgst -sha256 -binary | basenc --base64url | tr -d '=\n'
}

# Whether the first certificate of a chain is for a name: certificates_cover NAME CHAIN
certificates_cover() {
  [[ $(openssl x509 -noout -checkhost "${1/\*/cdktf-mesos-any-name}" <<<"$2" 2>/dev/null) == *"does match"* ]]
}

# The beginning or the end of a chain's first certificate, in seconds since 1970: certificates_date startdate|enddate CHAIN
certificates_date() {
  local date
  date=$(openssl x509 -noout "-$1" <<<"$2")
  date --date="${date#*=}" +%s
}

# Reads a chain, and prints its line if it is for this name and our key. It is renewed when a third of its life is left.
certificates_line() {
  local name=$1 chain begin end
  chain=$(sed -n '/^-----BEGIN CERT/,/^-----END CERT/p')
  [[ $(openssl x509 -noout -pubkey <<<"$chain" 2>/dev/null) == "$certificates_public" ]] || return 1
  certificates_cover "$name" "$chain" || return 1
  begin=$(certificates_date startdate "$chain") end=$(certificates_date enddate "$chain")
  echo "$name $certificates_key_id $((end - (end - begin) / 3)) $end $(base64 --wrap=0 <<<"$chain")"
}

# Reads lines, and prints them with each certificate only once in its chain. lego saves the intermediates in two files, and earlier
# releases kept both.
certificates_without_repeats() {
  jq --raw-input --raw-output --arg mark $'-----END CERTIFICATE-----\n' 'split(" ")
    | .[:4] + (.[4] | @base64d? | [reduce split($mark)[] as $one ([]; . + ([$one] - .)) | join($mark) | @base64]) | join(" ")'
}

# Reads lines, and keeps those that are for our key, have not expired, and are newer than what this machine has.
certificates_merge() {
  local now
  printf -v now '%(%s)T' -1
  mkdir -p "$ROUTER_STATE"
  {
    flock 6
    touch "$CERTIFICATES"
    LC_ALL=C sort --key=1,1 --key=4,4nr - "$CERTIFICATES" \
      | awk -v key="$certificates_key_id" -v now="$now" 'NF == 5 && $2 == key && $4 > now && !known[$1]++' \
      | certificates_without_repeats >"$CERTIFICATES.new" \
      && sync "$CERTIFICATES.new" && mv "$CERTIFICATES.new" "$CERTIFICATES" && sync "$ROUTER_STATE"
  } 6>"$CERTIFICATES.lock"
}
