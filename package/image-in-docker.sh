#!/usr/bin/env bash
# image-in-docker.sh [<option of docker run>...]: builds the container image in a Debian container, and loads it into the
# Docker engine. Runs in the unpacked archive or in a clone. Needs only Docker, and Git in a clone, so it also works on macOS, in
# WSL and on distributions other than Debian.
#
# The volume odradek-build-cache keeps Maven's downloads for the next build.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=bin/odradek-common.sh
. bin/odradek-common.sh
# Before a value, -h is an option of docker run.
[ $# != 1 ] || odradek_help_or_version . package/image-in-docker.sh "$1"
builder=${ODRADEK_BUILDER_IMAGE:-debian:trixie}

docker info >/dev/null || { echo "Cannot build the image without a running Docker engine" >&2; exit 1; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The sources are copied instead of mounted, so that the build leaves no files owned by root in the clone. Without
# COPYFILE_DISABLE, the tar of macOS adds a metadata file beside each source file.
export COPYFILE_DISABLE=1
commit=
if [ -e VERSION ]; then
  tar -cf "$work/sources.tar" --exclude=package/target LICENSE ./*NOTICE* VERSION bin config libs package
else
  commit=$(package/commit.sh)
  git ls-files -z --cached --others --exclude-standard | tar -cf "$work/sources.tar" --null -T -
fi

# Standard output carries the image, so the build's messages go to standard error.
build='
  set -eu
  exec 3>&1 >&2
  mkdir /odradek && cd /odradek && tar -x --no-same-owner
  echo "Installing JDK 25"
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -qq
  apt-get install -y -qq --no-install-recommends binutils openjdk-25-jdk-headless >/dev/null
  if [ ! -e VERSION ]; then
    echo "Building Odradek, which takes a few minutes"
    apt-get install -y -qq --no-install-recommends maven >/dev/null
    mvn -B -ntp -q -pl package -am -Dmaven.test.skip -Dmdep.analyze.skip package
  fi
  package/image.sh
  cat package/target/odradek-*-image.tar >&3'
docker run --rm -i -e "ODRADEK_COMMIT=$commit" -v odradek-build-cache:/root/.m2 "$@" "$builder" bash -c "$build" \
  <"$work/sources.tar" >"$work/image.tar" ||
  { echo "Failed to build the image in $builder; the messages above give the reason" >&2; exit 1; }
docker load -i "$work/image.tar"
