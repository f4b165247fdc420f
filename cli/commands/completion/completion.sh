# shellcheck shell=bash
# Completion for cdktf-mesos. With --no, npx runs the project's own program, and never installs one.
if ! command -v cdktf-mesos >/dev/null; then alias cdktf-mesos='npx --no -- cdktf-mesos'; fi

_cdktf_mesos() {
  local first=1 program word
  COMPREPLY=()
  if [[ ${COMP_WORDS[0]} == npx ]]; then
    [[ $COMP_CWORD -gt 1 && ${COMP_WORDS[1]} =~ ^(cdktf-mesos|cdktf-mesos-tools|sock-shop)$ ]] || return 0
    first=2
  fi
  program=$(PATH=node_modules/.bin:$PATH type -P cdktf-mesos) || return 0
  while IFS= read -r word; do COMPREPLY+=("$word"); done < <(
    printf '%s\n' "${COMP_WORDS[@]:first:COMP_CWORD-first+1}" | "$program" completion bash --candidates 2>/dev/null
  )
}

complete -o default -F _cdktf_mesos cdktf-mesos cdktf-mesos-tools sock-shop
complete -p npx >/dev/null 2>&1 || complete -o default -F _cdktf_mesos npx
