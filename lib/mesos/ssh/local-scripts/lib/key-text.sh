# shellcheck shell=bash
# The text of a private key. Sourced by private-key.sh; holds functions only.

# Prints a file as one line of ASCII. In UTF-16 each letter of a key is followed or preceded by a zero byte.
private_key_flat() { # PATH
  LC_ALL=C tr -d '\000\200-\377' <"$1" | tr '\r\n\t' '   '
}

# Whether a key has a passphrase. Without one, OpenSSH's form begins with the cipher "none".
private_key_is_locked() { # TEXT
  case $1 in
    *'BEGIN ENCRYPTED PRIVATE KEY'* | *'Proc-Type: 4,ENCRYPTED'*) ;;
    *) [[ $1 == *'BEGIN OPENSSH PRIVATE KEY'* && $1 != *b3BlbnNzaC1rZXktdjEAAAAABG5vbm* ]] ;;
  esac
}

# Prints a readable key as every program takes it, whatever line ends, blanks, byte-order mark or other text the file has.
private_key_text() { # FILE
  local text begin body end
  text=$(private_key_flat "$(private_key_path "$1")")
  if ! [[ $text =~ (-----BEGIN [A-Z ]*PRIVATE KEY-----)([A-Za-z0-9+/= ]+)(-----END [A-Z ]*PRIVATE KEY-----) ]]; then
    private_key_explain_text "$1" "$text"
    return 1
  fi
  begin=${BASH_REMATCH[1]} body=${BASH_REMATCH[2]// /} end=${BASH_REMATCH[3]}
  text=$(
    printf '%s\n' "$begin"
    printf '%s' "$body" | fold -w 64
    printf '\n%s' "$end"
  )
  # Ed25519 in PKCS #8, which ssh reads since OpenSSH 9.6 only
  if [[ $body == M[CF]?CAQ[AE]wBQYDK2VwBCIEI* ]]; then
    printf '%s\n' "$text" | private_key_ed25519 2>/dev/null && return
  fi
  printf '%s\n' "$text"
}

# Turns an Ed25519 key from PKCS #8 into OpenSSH's form.
# @see https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.key
private_key_ed25519() {
  local pem seed public
  local kind=0000000b7373682d65643235353139 none=000000046e6f6e65 # "ssh-ed25519" and "none" after their lengths
  pem=$(cat)
  seed=$(printf '%s\n' "$pem" | openssl pkey -outform DER | private_key_hex) || return
  public=$(printf '%s\n' "$pem" | openssl pkey -pubout -outform DER | private_key_hex) || return
  seed=${seed: -64} public=${public: -64}
  [[ ${#seed} == 64 && ${#public} == 64 ]] || return
  echo '-----BEGIN OPENSSH PRIVATE KEY-----'
  printf '%b' "$(
    printf '%s' 6f70656e7373682d6b65792d763100 "$none" "$none" 00000000 00000001 \
      00000033 "$kind" 00000020 "$public" \
      00000088 0000000000000000 "$kind" 00000020 "$public" 00000040 "$seed" "$public" 00000000 0102030405 \
      | sed 's/../\\x&/g'
  )" | base64 | tr -d '\n' | fold -w 64
  printf '\n%s\n' '-----END OPENSSH PRIVATE KEY-----'
}

private_key_hex() {
  od -An -v -tx1 | tr -d ' \n'
}
