# shellcheck shell=bash
# Describes the problem of a private key file and its fix. Sourced by private-key.sh; holds functions only.

# Fails, with a command that helps, for a file that is missing, is no file, or that others can read.
private_key_require() { # FILE
  local path listing
  path=$(private_key_path "$1")
  if [[ ! -e $path ]]; then
    echo "the private key file $1 does not exist; put it back, or deploy once with its new path" >&2
  elif [[ -d $path ]]; then
    echo "the private key file $1 is a directory; name the private key in it" >&2
  elif [[ ! -f $path ]]; then
    echo "the private key file $1 is a pipe or a device, which can be read only once; save the key: (umask 077; cat '$path' >~/.ssh/NAME)" >&2
  elif [[ ! -r $path ]]; then
    echo "the private key file $1 cannot be read; run: sudo chown \"\$USER\" '$path'" >&2
  else
    listing=$(ls -ldL -- "$path")
    if [[ ${listing:4:6} == ------ ]]; then return; fi
    echo "the private key file $1 can be read by others (${listing:0:10}); $(private_key_close "$path")" >&2
  fi
  return 1
}

# Prints how to close a file to others. Drives of Windows, in WSL, and many USB drives ignore chmod.
private_key_close() { # PATH
  local copy=.ssh/${1##*/}
  case $(stat -f -c %T -- "$1" 2>/dev/null) in
    v9fs | wslfs | fuseblk | msdos | exfat | ntfs | UNKNOWN*)
      echo "chmod has no effect on this drive, so make a copy in your home directory and use that: (umask 077; mkdir -p ~/.ssh; cat '$1' >~/'$copy')"
      ;;
    *) echo "run: chmod 600 '$1'" ;;
  esac
}

private_key_explain_text() { # FILE TEXT
  local path
  path=$(private_key_path "$1")
  case $2 in
    *[![:space:]]*) ;;
    *)
      echo "the private key file $1 is empty; copy the key there again, or name another" >&2
      return
      ;;
  esac
  case $2 in
    PuTTY-User-Key-File*)
      echo "the private key file $1 is in PuTTY's own form; convert it: puttygen '$path' -O private-openssh -o '$path.pem'" >&2
      ;;
    ssh-* | ecdsa-* | sk-* | *'PUBLIC KEY'* | *'BEGIN CERTIFICATE'*)
      echo "the private key file $1 is a public key or a certificate that ssh cannot use; name the private key, or a file with its line of: ssh-add -L" >&2
      ;;
    *) echo "the private key file $1 holds no private key in PEM or OpenSSH form; put it back, or deploy once with its new path" >&2 ;;
  esac
}
