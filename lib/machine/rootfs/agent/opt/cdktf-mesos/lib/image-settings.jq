# Adds to the configuration of an image, as variables for our mesos-containerizer, what Mesos would drop. The image's own variables of that
# kind are removed: they would pass for settings of the task.
#
# https://github.com/moby/docker-image-spec/blob/v1.3.1/spec.md

def check:
  (.Healthcheck.Test // []) as $test
  | if $test[0] == "CMD" then $test[1:]
    elif $test[0] == "CMD-SHELL" then (.Shell // ["/bin/sh", "-c"]) + $test[1:]
    else [] end;

# From nanoseconds, with Docker's default.
def seconds: if type == "number" and . > 0 then [(. / 1e9 | ceil), 86400] | min else 30 end;

# Absolute paths without "." and "..", outer ones first.
def volumes:
  [.Volumes | objects | keys[] | select(explode | all(. >= 32))
    | reduce (split("/")[] | select(. != "" and . != ".")) as $name ([]; if $name == ".." then .[:-1] else . + [$name] end)
    | "/" + join("/")]
  | unique;

.config |= (
  (.Entrypoint // [] | if . == [""] then 0 else length end) as $entrypoint
  | .Env = (.Env // [] | map(select(test("^CDKTF_MESOS_(?!IMAGE_USER=)") | not))) + [
    "CDKTF_MESOS_IMAGE_ENTRYPOINT=\($entrypoint)",
    "CDKTF_MESOS_IMAGE_STOP_SIGNAL=\(.StopSignal // "")",
    "CDKTF_MESOS_IMAGE_CHECK=\(check | tojson)",
    (select(check != []) | .Healthcheck | "CDKTF_MESOS_IMAGE_CHECK_SEC=\(.Interval | seconds) \(.Timeout | seconds)"),
    "CDKTF_MESOS_IMAGE_VOLUMES=\(volumes | select(. != []) | join("\n"))"
  ]
  # Mesos refuses an image without any command, also if the task has arguments that replace it.
  | if (.Entrypoint | length) + (.Cmd | length) == 0 then .Cmd = ["/the-image-has-no-command"] else . end
)
