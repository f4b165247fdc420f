# shellcheck shell=bash
# Makes the pull of an image wait for another pull that downloads a shared layer. Sourced; defines functions and paths only.
#
# Mesos pulls images side by side, and each would download and extract that layer again. It skips the layers that are in its store when it
# gets a manifest: https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/provisioner/docker/registry_puller.cpp

LAYERS_STORE=/var/lib/mesos/store/docker

# A file for each layer that a pull has claimed: the time, and the folder of that pull once its download has begun.
LAYERS_CLAIMS=/run/cdktf-mesos-layers

# In seconds: how long a download may take to begin, and how long an image waits for others. Mesos gives a task 10 minutes.
LAYERS_BEGIN_SEC=5 LAYERS_WAIT_SEC=120

# Waits until no other pull downloads one of these layers, and claims those that are still missing: layers_claim DIGEST…
layers_claim() {
  local deadline=$((SECONDS + LAYERS_WAIT_SEC))
  [[ -d $LAYERS_STORE/staging ]] && mkdir -p "$LAYERS_CLAIMS" || return 0
  until layers_try "$@" 9>"$LAYERS_CLAIMS/lock" || ((SECONDS >= deadline)); do sleep 0.5; done
}

# All or none, so that two images never wait for each other.
layers_try() {
  local digest since folder missing=()
  flock 9
  for digest; do
    [[ $digest =~ ^sha256:[0-9a-f]{64}$ && ! -e $LAYERS_STORE/layers/$digest ]] || continue
    missing+=("$digest")
    { read -r since folder <"$LAYERS_CLAIMS/$digest"; } 2>/dev/null || continue
    # Mesos removes the folder of a pull when that has ended, also after a failure.
    if [[ -d $folder ]] || { [[ -z $folder ]] && ((EPOCHSECONDS - since < LAYERS_BEGIN_SEC)); }; then return 1; fi
  done
  for digest in "${missing[@]}"; do echo "$EPOCHSECONDS" >"$LAYERS_CLAIMS/$digest" || true; done
}

# Notes where a claimed layer is downloaded to: layers_begin FILE, which has its digest as its name.
layers_begin() {
  local claim=$LAYERS_CLAIMS/${1##*/}
  if [[ -e $claim ]]; then echo "$EPOCHSECONDS ${1%/*}" >"$claim" || true; fi
}
