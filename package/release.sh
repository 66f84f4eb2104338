#!/usr/bin/env bash
# release.sh [<directory>]: builds a release of the current commit into a new directory, by default target/release. Requires Git,
# JDK 25 and Maven. It runs no tests and publishes nothing; see docs/internals/releasing.md.
set -euo pipefail
sources=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=bin/odradek-common.sh
. "$sources/bin/odradek-common.sh"
odradek_help_or_version "$sources" "$0" "$@"
release=${1:-$sources/target/release}
# shellcheck source=bin/odradek-jdk.sh
. "$sources/bin/odradek-jdk.sh"

fail() {
  echo "Cannot build a release: $1" >&2
  exit 1
}

unset ODRADEK_COMMIT
commit=$("$sources/package/commit.sh")
[[ -e $sources/.git && $commit != unknown ]] || fail "$sources is not a Git clone that this user can read"
[[ $commit != *-dirty ]] || fail "$sources has uncommitted changes. Commit or stash what git status lists"
if [ $# = 0 ]; then rm -rf "$release"; fi
[ ! -e "$release" ] || fail "$release exists. Delete it, or name another directory"
JAVA_HOME=$(odradek_find_jdk)
export JAVA_HOME

# An export has no files that earlier builds left behind.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/sources" "$work/release"
git -C "$sources" archive HEAD | tar -x -C "$work/sources"
(
  cd "$work/sources"
  echo "Building commit $commit, which takes a few minutes"
  mvn -B -ntp -Prelease -pl package,testing -am -Dmaven.test.skip -Dmdep.analyze.skip \
    -Dmaven.install.skip -DaltDeploymentRepository=release::file:target/maven deploy >"$work/build.log" 2>&1 ||
    { tail -n 40 "$work/build.log" >&2 && fail "the build failed"; }

  home=$(echo package/target/archive/odradek-*)
  for cache in broker/odradek.aot tools/tools.aot; do
    [ -s "$home/libs/$cache" ] || { tail -n 40 "$home/libs/build.log" >&2 || true; fail "the training run for $cache failed. Try again on an idle machine"; }
  done
  ! grep -s -A 40 '^A training run for' "$home/libs/build.log" >&2 || fail "the node's training with clients failed. Try again on an idle machine"
  read -r version _ <"$home/VERSION"
  mv target/maven package/target/odradek-*.tgz package/target/odradek_*.deb "$work/release"
  cp target/bom.json "$work/release/odradek-$version.cdx.json"
  cp "$home"/{THIRD-PARTY-NOTICES,CHANGELOG.md} "$work/release"
  # A chart package is an archive of the chart's directory.
  tar -C "$home/package/helm" --sort=name --owner=0 --group=0 --numeric-owner -c odradek |
    gzip -n >"$work/release/odradek-chart-$version.tgz"

  cd "$work/release"
  find . -type f -printf '%P\0' | LC_ALL=C sort -z | xargs -0 sha256sum >"$work/SHA256SUMS"
  mv "$work/SHA256SUMS" .
)

mkdir -p "$(dirname "$release")"
mv "$work/release" "$release"
echo "Built the release of commit $commit in $release:"
ls "$release"
