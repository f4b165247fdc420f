# shellcheck shell=bash
# The times of a schedule. Sourced; holds functions only.
#
# systemd leaves out a time that does not exist on the night when clocks go forward. So it reads the schedule in UTC, where clocks never
# change, and calendar_instant finds when the clocks of the zone show that reading. https://github.com/systemd/systemd/issues/5595

# Whether systemd understands a schedule, and that has no time zone of its own.
calendar_is_valid() {
  local said
  said=$(LC_ALL=C systemd-analyze calendar -- "$1" 2>/dev/null) || return
  [[ $said =~ "Normalized form: "([A-Za-z,.]+" ")?[-~*0-9/.,]+" "[*0-9/.,:]+$'\n' ]]
}

# Sets a variable to the seconds since 1970 of a time in UTC like 20261224020000, without a process: calendar_seconds NAME DIGITS
calendar_seconds() {
  # Years begin in March here, so that a leap day is their last.
  local year=$((10#${2:0:4} - (10#${2:4:2} < 3))) month=$(((10#${2:4:2} + 9) % 12)) days
  days=$((year * 365 + year / 4 - year / 100 + year / 400 + (month * 153 + 2) / 5 + 10#${2:6:2} - 719469))
  printf -v "$1" %s $((days * 86400 + 10#${2:8:2} * 3600 + 10#${2:10:2} * 60 + 10#${2:12:2}))
}

# The other way: calendar_digits NAME SECONDS
calendar_digits() {
  TZ=UTC printf -v "$1" '%(%Y%m%d%H%M%S)T' "$2"
}

# Sets a variable to a schedule whose steps all have an end, like *:0..59/7 for *:0/7: calendar_bounded NAME SCHEDULE
#
# With a step that runs over into the next day, month or year, systemd 252 leaves out the first time there.
calendar_bounded() {
  local words word sign ends parts items index place result=''
  read -r -a words <<<"$2"
  for word in "${words[@]}"; do
    case $word in
      *:*) sign=: ends=(23 59 59) ;;
      *-*-*) sign=- ends=(2199 12 31) ;;
      *) sign=- ends=(12 31) ;;
    esac
    if [[ $word == */* && $word != *'~'* ]]; then
      IFS=$sign read -r -a parts <<<"$word"
      word=''
      for index in "${!parts[@]}"; do
        IFS=, read -r -a items <<<"${parts[index]}"
        for place in "${!items[@]}"; do
          if [[ ${items[place]} =~ ^([0-9]+)(/[0-9]+)$ ]]; then items[place]=${BASH_REMATCH[1]}..${ends[index]}${BASH_REMATCH[2]}; fi
          word+=${items[place]},
        done
        word=${word%,}$sign
      done
      word=${word%"$sign"}
    fi
    result+=" $word"
  done
  printf -v "$1" %s "${result# }"
}

# Sets a variable to the first time of a schedule after a given one, and fails if there is none: calendar_next NAME SCHEDULE ZONE AFTER
calendar_next() {
  local schedule reading said instant=0
  calendar_bounded schedule "$2"
  TZ=$3 printf -v reading '%(%F %T)T' "$4"
  # When clocks have gone back, the next readings have been there before.
  while ((instant <= $4)); do
    said=$(TZ=UTC LC_ALL=C systemd-analyze calendar "--base-time=$reading" -- "$schedule") || return
    [[ $said =~ "Next elapse: "[A-Za-z]+" "([-0-9]+" "[:0-9]+) ]] || return
    reading=${BASH_REMATCH[1]}
    calendar_instant instant "$3" "$reading"
  done
  printf -v "$1" %s "$instant"
}

# Sets a variable to the time at which the clocks of a zone show a reading: calendar_instant NAME ZONE "DATE TIME"
#
# If they show it twice, the first time counts. If they skip it, it is as much later as they have jumped.
calendar_instant() {
  local as_utc day offset candidate shown
  calendar_seconds as_utc "${3//[-: ]/}"
  for day in -1 1 -1; do
    TZ=$2 printf -v offset '%(%z)T' $((as_utc + day * 86400))
    candidate=$((as_utc - ${offset:0:1}1 * (10#${offset:1:2} * 3600 + 10#${offset:3:2} * 60)))
    TZ=$2 printf -v shown '%(%F %T)T' "$candidate"
    if [[ $shown == "$3" ]]; then break; fi
  done
  printf -v "$1" %s "$candidate"
}
