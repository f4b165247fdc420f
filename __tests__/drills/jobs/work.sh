# shellcheck shell=bash
# The command of all tasks. It works for WORK_SEC seconds and exits with CODE, or with the code in the file "end" once that is in its
# sandbox. Meanwhile it notes the time in the file "times" there, by which the lab counts runs.
cd "$MESOS_SANDBOX" || exit 99
echo "$EPOCHREALTIME $VERSION" >>"times"
echo "version $VERSION begins"
if [[ -n ${SECRET-} ]]; then echo "its secret has the checksum $(printf %s "$SECRET" | sha256sum)"; fi
if [[ -d /data ]]; then echo run >>/data/runs && echo "its volume has seen $(wc -l </data/runs) runs"; fi
while ((SECONDS < WORK_SEC)) && [[ ! -s end ]]; do
  sleep 0.5
  echo "$EPOCHREALTIME" >>"times"
done
if [[ -s end ]]; then CODE=$(<end); fi
echo "$EPOCHREALTIME end" >>"times"
echo "version $VERSION exits with $CODE"
exit "$CODE"
