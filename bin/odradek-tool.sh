# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the script that sources this one
# Sourced by kafka-run-class.sh: sets the class path and JVM options for an Apache Kafka tool or a Connect worker.

# Programs may parse a tool's output, so all other messages go to standard error.
jdk=$(odradek_find_jdk) || exit 1
odradek_jdk_workaround "$jdk"
odradek_fetch_tools "$base_dir" "$jdk" >&2 || exit 1

# The order is fixed, because the AOT cache is valid only for a class path that starts with these jars.
class_path=
for jar in "$tools_folder"/odradek-tools-*.jar "$tools_folder"/lib/*.jar; do class_path+=${class_path:+:}$jar; done

jvm=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
if [ "$main_class" = org.apache.kafka.trogdor.agent.Agent ]; then
  # The workloads need the client that they were built for; see tools/pom.xml.
  for jar in "$tools_folder"/trogdor/*.jar; do class_path=$jar:$class_path; done
else
  odradek_use_cache "$tools_folder/tools.aot" "$jdk"
fi

case $main_class in
  org.apache.kafka.connect.*)
    for jar in "$tools_folder"/connect/*.jar; do class_path+=:$jar; done
    logging=connect-log4j2.yaml
    heap="-Xms256m -Xmx2g"
    performance=-Djava.awt.headless=true
    [ -n "${LOG_DIR:-}" ] || { odradek_writable_folder "$base_dir" logs; LOG_DIR=$folder; }
    ;;
  *)
    case $main_class in
      org.apache.kafka.tools.Connect* | org.apache.kafka.trogdor.*)
        for jar in "$tools_folder"/connect/*.jar; do class_path+=:$jar; done
        ;;
    esac
    logging=tools-log4j2.yaml
    heap=-Xmx512m
    # Only tools that process many records run long enough to benefit from the C2 compiler.
    quick=-XX:TieredStopAtLevel=1
    case $main_class in *.Console* | *Perf* | *.Verifiable* | *.EndToEndLatency | *.DumpLogSegments | *.ReplicaVerificationTool) quick= ;; esac
    performance="-XX:+UseSerialGC $quick -Djava.awt.headless=true"
    ;;
esac

if [ -z "${KAFKA_LOG4J_OPTS:-}" ]; then
  odradek_file_url "$base_dir/config/$logging"
  jvm+=("-Dlog4j2.configurationFile=$file_url" -Dlog4j2.StatusLogger.level=FATAL)
elif [[ $KAFKA_LOG4J_OPTS == *-Dlog4j.configuration=* ]]; then
  # The configuration is a log4j 1 file.
  export LOG4J_COMPATIBILITY=true
fi
