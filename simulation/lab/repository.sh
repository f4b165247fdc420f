#!/usr/bin/env bash
# shellcheck disable=SC2154 # target and tree are set by the script that sources this
# Repositories of packages for the lab's machines, to be sourced after debian.sh. Takes `target`, the repository's directory, and
# `tree`, the files that machines start from.

# Downloads packages, named or as files, with everything they need that the tree lacks. It is this machine's apt that downloads, and its
# proxy and the like stay as they are.
download_packages() {
  mkdir -p "$target/debian/partial" "$target/apt/lists"
  debian_source >"$target/apt/sources.list"
  apt_for_tree update
  apt_for_tree install --yes --no-install-recommends --download-only "$@"
  rm -r "$target/debian/partial" "$target/debian/lock" "$target/apt"
}

apt_for_tree() {
  apt-get --quiet \
    -o APT::Architecture=amd64 \
    -o APT::Sandbox::User=root \
    -o Dir::Etc::SourceList="$target/apt/sources.list" \
    -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::State::Lists="$target/apt/lists" \
    -o Dir::State::status="$tree/var/lib/dpkg/status" \
    -o Dir::Cache::archives="$target/debian" \
    -o Dir::Cache::pkgcache= \
    -o Dir::Cache::srcpkgcache= \
    "$@"
}

compress_packages() {
  # shellcheck disable=SC2016 # bash expands it
  find "$target/debian" -name '*.deb' -print0 | xargs -0 --no-run-if-empty --max-args=1 --max-procs=2 bash -c 'compress_for_speed "$1"' _
}

# Most of the time in which a machine installs packages goes into xz. Unpacking zstd takes a tenth of that.
compress_for_speed() {
  local package=$1 files=${1%.deb}
  dpkg-deb --raw-extract "$package" "$files"
  dpkg-deb -Zzstd -z1 --build "$files" "$package" >/dev/null
  rm -r "$files"
}
export -f compress_for_speed

index_packages() {
  (cd "$target/debian" && apt-ftparchive --no-sha1 --no-sha512 packages . >Packages)
}
