#!/usr/bin/env bash
# javac-cache.sh <class path of base>: creates target/javac.aot, an AOT cache of the compiler's classes. A Maven on an older Java
# forks javac twice for each module, and each fork would load and link those classes again. A build works without the cache.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 0
source bin/odradek-jdk.sh

cache=target/javac.aot
jdk=$(odradek_find_jdk 2>/dev/null) || exit 0
if cmp -s "$jdk/release" "$cache.java"; then exit 0; fi

mkdir -p target && classes=$(mktemp -d) || exit 0
trap 'rm -rf "$classes" "$cache".new*' EXIT
find base/src/main/java -name '*.java' >"$classes/sources"
odradek_jdk_workaround "$jdk"
# Another module may be compiling already, so the cache gets its name only when it is complete.
if "$jdk/bin/javac" ${workaround:+"-J$workaround"} -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -J-Xms384m "-J-XX:AOTCacheOutput=$cache.new" \
  --release 25 -g -cp "$1" -d "$classes" "@$classes/sources" >"$cache.log" 2>&1 && mv "$cache.new" "$cache"; then
  cp "$jdk/release" "$cache.java"
else
  echo "Failed to create the compiler's AOT cache, so this build will be slower; see $cache.log"
fi
exit 0
