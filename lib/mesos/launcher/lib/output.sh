# shellcheck shell=bash
# Prints the output of tasks line by line, and remembers how far it has come. Sourced after sandbox.sh; holds functions and their memory.

# For each output, by its label such as "carts-1 stdout": its run, its URL, how many bytes of it were read, and the
# beginning of a line that has no end yet.
declare -gA run_of=() url_of=() read_of=() line_of=()

# Prints what is new in both outputs of a run, or their last lines if that number is given: output_print RUN [LINES]
output_print() {
  output_stream "$1" stdout "${2-}"
  output_stream "$1" stderr "${2-}"
}

# The same for one of them: output_stream RUN STREAM [LINES]
output_stream() {
  local run=$1 stream=$2 lines=${3-} copy label size length text
  copy=${run%%$'\t'*} copy=${copy%-*} label="$copy $stream"
  if [[ ${run_of[$label]-} != "$run" ]]; then
    url_of[$label]=$(sandbox_url "$run" "$stream") || return 0
    run_of[$label]=$run read_of[$label]=0 line_of[$label]=''
  fi
  size=$(sandbox_size "${url_of[$label]}") || return 0
  if [[ -n $lines ]]; then
    # The dot keeps the newlines at the end.
    text=$(sandbox_tail "${url_of[$label]}" "$size" "$lines" && echo .) || return 0
    output_lines "$label" "${text%.}"
    read_of[$label]=$size
  fi
  while ((${read_of[$label]} < size)); do
    length=$((size - ${read_of[$label]}))
    if ((length > SANDBOX_MOST)); then length=$SANDBOX_MOST; fi
    text=$(sandbox_part "${url_of[$label]}" "${read_of[$label]}" "$length" && echo .) || return 0
    output_lines "$label" "${text%.}"
    read_of[$label]=$((${read_of[$label]} + length))
  done
}

# Prints the complete lines of a text after their label, without those of health checks, and keeps the rest.
output_lines() {
  local label=$1 text=${line_of[$1]}$2 complete
  if [[ $text == *$'\n'* ]]; then
    complete=${text%$'\n'*}
    text=${text:${#complete}+1}
    printf '%s\n' "$complete" | sandbox_own | sed "s/^/$label | /"
  fi
  line_of[$label]=$text
}

# Prints the last lines that have no end.
output_flush() {
  local label
  for label in "${!line_of[@]}"; do
    if [[ -n ${line_of[$label]} ]]; then printf '%s | %s\n' "$label" "${line_of[$label]}"; fi
    line_of[$label]=''
  done
}

# Waits a second. Fails once standard input has ended, because then nobody reads any more.
output_pause() {
  local status=0
  read -r -t 1 || status=$?
  ((status > 128))
}
