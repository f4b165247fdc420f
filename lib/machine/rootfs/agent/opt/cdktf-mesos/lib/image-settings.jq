# Adds the `ImageSettings` to the configuration of an image: see lib/contracts/image-settings.ts.
.config |= (
  "cdktf-mesos image=" as $start
  | .Env = (.Env // [] | map(select(startswith($start) | not)))
    + [$start + ({User, Entrypoint, StopSignal, Healthcheck, Shell, Volumes, digest: $pin} | tojson)]
  # Mesos refuses an image without any command, also if the task has arguments that replace it.
  | if (.Entrypoint | length) + (.Cmd | length) == 0 then .Cmd = ["/the-image-has-no-command"] else . end
)
