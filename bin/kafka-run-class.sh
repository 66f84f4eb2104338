#!/usr/bin/env bash
# shellcheck disable=SC2154 # the sourced scripts set variables
# Runs a Java class. Odradek's classes run with the broker's jars, all others with the jars of Apache Kafka's tools. The other
# scripts call this one. It supports the same environment variables as Kafka's kafka-run-class.sh:
# JAVA_HOME KAFKA_HEAP_OPTS KAFKA_JVM_PERFORMANCE_OPTS KAFKA_GC_LOG_OPTS KAFKA_JMX_OPTS JMX_PORT KAFKA_LOG4J_OPTS KAFKA_OPTS
# KAFKA_DEBUG (JAVA_DEBUG_PORT JAVA_DEBUG_OPTS DEBUG_SUSPEND_FLAG) LOG_DIR CLASSPATH
#
#   kafka-run-class.sh [-daemon] [-name servicename] [-loggc] classname [opts]

if [ $# -lt 1 ]; then
  echo "USAGE: $0 [-daemon] [-name servicename] [-loggc] classname [opts]"
  exit 1
fi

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
odradek_help_or_version "$base_dir" "$script" "$1"
. "$base_dir/bin/odradek-jdk.sh"
. "$base_dir/bin/odradek-build.sh"
. "$base_dir/bin/odradek-options.sh"
odradek_libraries "$base_dir"

daemon=false
dry_run=false
name=kafkaServer
while [ $# -gt 0 ]; do
  case $1 in
    -name) name=${2:-}; shift; shift ;;
    -loggc) [ -n "${KAFKA_GC_LOG_OPTS:-}" ] || log_gc=true; shift ;;
    -daemon) daemon=true; shift ;;
    # For odradek-check.sh: creates no file, and prints the command to descriptor 3, with a zero byte after each word.
    -dry-run) dry_run=true; shift ;;
    *) break ;;
  esac
done

odradek_split_command "$@"
# Kafka 4.4 renamed this class.
if [ "$main_class" = kafka.admin.ConfigCommand ]; then
  main_class=org.apache.kafka.tools.ConfigCommand
  set -- "${@:1:leading_options}" "$main_class" "${@:leading_options+2}"
fi
case $main_class in
  kafka.Kafka | dev.odradek.broker.*) program=node ;;
  org.apache.kafka.connect.*) program=worker ;;
  # The ports, agents and log files in the environment are meant for a node, not for a tool.
  *) program=tool; odradek_unset_node_options ;;
esac

if [ -n "${JMX_PORT:-}" ]; then
  KAFKA_JMX_OPTS=${KAFKA_JMX_OPTS:-"-Dcom.sun.management.jmxremote=true -Dcom.sun.management.jmxremote.authenticate=false -Dcom.sun.management.jmxremote.ssl=false"}
  KAFKA_JMX_OPTS+=" -Dcom.sun.management.jmxremote.port=$JMX_PORT"
  [[ $KAFKA_JMX_OPTS == *jmxremote.rmi.port=* ]] || KAFKA_JMX_OPTS+=" -Dcom.sun.management.jmxremote.rmi.port=$JMX_PORT"
fi

if [ -n "${KAFKA_DEBUG:-}" ]; then
  debug=${JAVA_DEBUG_OPTS:-"-agentlib:jdwp=transport=dt_socket,server=y,suspend=${DEBUG_SUSPEND_FLAG:-n},address=${JAVA_DEBUG_PORT:-5005}"}
  echo "Enabling Java debug options: $debug"
  KAFKA_OPTS="$debug ${KAFKA_OPTS:-}"
fi

# Each variable holds several options, so word splitting is intended.
# shellcheck disable=SC2086
odradek_user_options ${KAFKA_HEAP_OPTS:-} ${KAFKA_JVM_PERFORMANCE_OPTS:-} ${KAFKA_GC_LOG_OPTS:-} ${KAFKA_JMX_OPTS:-} \
  ${KAFKA_LOG4J_OPTS:-} ${KAFKA_OPTS:-} "${@:1:leading_options}"
shift "$leading_options"

# Both scripts set class_path and the default options: heap, performance and the array jvm.
if [ $program = node ]; then . "$base_dir/bin/odradek-node.sh"; else . "$base_dir/bin/odradek-tool.sh"; fi
# The user's jars come last: plug-ins and agents in libs/ of a package, then CLASSPATH. A Connect worker loads the file
# connectors from its plugin.path.
for jar in "$base_dir"/libs/*.jar; do
  case $jar in */connect-file-* | */libs/\*.jar) ;; *) class_path+=:$jar ;; esac
done
class_path+=${CLASSPATH:+:$CLASSPATH}
LOG_DIR=${LOG_DIR:-$base_dir/logs}

if [ -n "${log_gc:-}" ]; then
  # The file name is quoted because the JVM treats a colon as its end.
  jvm+=("-Xlog:gc*:file=\"$LOG_DIR/$name-gc.log\":time,tags:filecount=10,filesize=100M")
fi
out=/dev/null
[ "$daemon" = true ] && out=$LOG_DIR/$name.out
if [ "$daemon" = true ] || [ -n "${log_gc:-}" ]; then
  if [ $dry_run = true ]; then
    jvm+=("-Dodradek.check.required.output=$LOG_DIR/$name.out")
    daemon=false
  elif ! { mkdir -p "$LOG_DIR" && : >>"$out"; } 2>/dev/null; then
    echo "Cannot write logs to $LOG_DIR: set LOG_DIR to a directory that $name can write to"
    exit 1
  fi
fi
marker=
if [ "$daemon" = true ] && [ "$main_class" = kafka.Kafka ] && [ -w "$LOG_DIR" ]; then
  marker=$LOG_DIR/.$name.$$.starting
  jvm+=("-Dodradek.start.marker=$marker")
fi

# As in Kafka, each of these variables replaces its defaults as a whole. The default sizes only make sense together.
odradek_uses_default_heap || heap=
[ -z "${KAFKA_JVM_PERFORMANCE_OPTS:-}" ] || performance=
# shellcheck disable=SC2086
odradek_default_options $workaround $heap $performance "${jvm[@]}" -Dkafka.logs.dir="$LOG_DIR"
set -- "$jdk/bin/java" "${default_options[@]}" -cp "$class_path" "${user_options[@]}" "$@"

if [ $dry_run = true ]; then
  printf '%s\0' "$@" >&3
  exit
fi
[ "$daemon" = true ] || exec "$@"
. "$base_dir/bin/odradek-daemon.sh"
odradek_daemon "$out" "$marker" "$@"
