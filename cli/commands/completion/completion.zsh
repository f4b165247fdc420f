# Completion for cdktf-mesos. With --no, npx runs the project's own program, and never installs one.
(( $+commands[cdktf-mesos] )) || cdktf-mesos() { npx --no -- cdktf-mesos "$@" }

_cdktf_mesos() {
  local first=2 program=node_modules/.bin/cdktf-mesos
  local -a found
  [[ -x $program ]] || program=$commands[cdktf-mesos]
  [[ $words[1] != npx ]] || first=3
  if [[ -n $program && $CURRENT -ge $first && ${words[first-1]:t} == (cdktf-mesos|cdktf-mesos-tools|sock-shop) ]]; then
    found=(${(f)"$(printf '%s\n' "${(@)words[first,CURRENT]}" | $program completion zsh --candidates 2>/dev/null)"})
  fi
  if (( $#found )); then compadd -a found; else _files; fi
}

(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
compdef _cdktf_mesos cdktf-mesos cdktf-mesos-tools sock-shop
compdef -n _cdktf_mesos npx
