#!/usr/bin/env bash
# shellcheck disable=SC2154 # odradek_libraries sets the directories
# Checks whether kafka-server-start.sh will succeed with the same arguments and environment. Changes no file and binds no port,
# so it is safe while Apache Kafka is running. With tiered storage, it writes and deletes one test object in the bucket.
# See docs/reference/check.md.
#
#   odradek-check.sh [-daemon] server.properties [--override property=value]*
#       [--bootstrap-server host:port | --bootstrap-controller host:port] [--command-config file] [--json]

# Find the installation directory, following symbolic links. CDPATH is unset because it would redirect cd.
unset CDPATH
script=${BASH_SOURCE[0]}
while [ -L "$script" ]; do
  link=$(readlink "$script")
  [[ $link == /* ]] || link=$(cd -P "$(dirname "$script")" && pwd)/$link
  script=$link
done
[[ $script == */* ]] || script=./$script
. "${script%/*}/odradek-common.sh"
base_dir=$(odradek_home "$script")
main_class=dev.odradek.broker.check.CheckTool
odradek_program_help "$base_dir" "$script" $main_class "$@"
. "$base_dir/bin/odradek-jdk.sh"
. "$base_dir/bin/odradek-build.sh"
odradek_libraries "$base_dir"

EXTRA_ARGS=${EXTRA_ARGS-"-name kafkaServer"}
case ${1:-} in
  -daemon) EXTRA_ARGS="-daemon $EXTRA_ARGS"; shift ;;
esac
arguments=" $* "

# Reports a problem that keeps the check itself from running.
fail() {
  local message=${1//[\\\"[:cntrl:]]/ }
  if [[ $arguments == *" --json "* ]]; then
    printf '{"version":1,"ok":false,"status":1,"problems":[{"area":"jvm","message":"%s","settings":[],"link":null}],' "$message"
    printf '"warnings":[],"noEffect":[],"differences":[],"cluster":[],"notChecked":[]}\n'
  else
    echo "$1"
  fi
  exit 1
}

jdk=$(odradek_find_jdk 2>&1) || fail "$jdk"
odradek_build "$base_dir" "$jdk" $main_class >&2 || fail "Odradek could not be built; see the message on standard error"
if [[ $arguments == *" --bootstrap-"* ]]; then
  odradek_fetch_tools "$base_dir" "$jdk" >&2 || fail "Apache Kafka's admin client is missing; see the message on standard error"
fi

# If memory runs out, Linux would otherwise kill the largest process, which is the running node. Child processes inherit this.
{ echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null

odradek_class_path $main_class
odradek_jdk_workaround "$jdk"
# The tool receives the command of a real start. It must not run with the node's options itself.
# shellcheck disable=SC2086
"$base_dir/bin/kafka-run-class.sh" -dry-run $EXTRA_ARGS kafka.Kafka 3>&1 >&2 | {
  for variable in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
    export "ODRADEK_CHECK_$variable=${!variable:-}"
    unset "$variable"
  done
  exec "$jdk/bin/java" $workaround -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp "$class_path" \
    $main_class "$@"
}
