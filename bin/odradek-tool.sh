# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the script that sources this one
# Sourced by kafka-run-class.sh: how Java runs a tool of Apache Kafka, or a worker of Connect.

# What a tool prints may be read by a program, so all else goes to standard error.
jdk=$(odradek_find_jdk) || exit 1
odradek_fetch_tools "$base_dir" "$jdk" >&2 || exit 1

# In a fixed order: the cache of classes made ahead of time holds for this class path, and for what is added behind it.
class_path=
for jar in "$tools_folder"/odradek-tools-*.jar "$tools_folder"/lib/*.jar; do class_path+=${class_path:+:}$jar; done

jvm=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
odradek_use_cache "$tools_folder/tools.aot" "$jdk"

case $main_class in
  org.apache.kafka.connect.*)
    for jar in "$tools_folder"/connect/*.jar; do class_path+=:$jar; done
    logging=connect-log4j2.yaml
    heap="-Xms256m -Xmx2g"
    performance=-Djava.awt.headless=true
    [ -n "${LOG_DIR:-}" ] || { odradek_folder "$base_dir" logs; LOG_DIR=$folder; }
    ;;
  *)
    case $main_class in
      *.ConnectPluginPath | org.apache.kafka.trogdor.*) for jar in "$tools_folder"/connect/*.jar; do class_path+=:$jar; done ;;
    esac
    logging=tools-log4j2.yaml
    heap=-Xmx512m
    # Only those that move or read many records run long enough for the second compiler.
    quick=-XX:TieredStopAtLevel=1
    case $main_class in *.Console* | *Perf* | *.Verifiable* | *.EndToEndLatency | *.DumpLogSegments | *.ReplicaVerificationTool) quick= ;; esac
    performance="-XX:+UseSerialGC $quick -Djava.awt.headless=true"
    ;;
esac

if [ -z "${KAFKA_LOG4J_OPTS:-}" ]; then
  odradek_address "$base_dir/config/$logging"
  jvm+=("-Dlog4j2.configurationFile=$address" -Dlog4j2.StatusLogger.level=FATAL)
elif [[ $KAFKA_LOG4J_OPTS == *-Dlog4j.configuration=* ]]; then
  # A file of log4j 1.
  export LOG4J_COMPATIBILITY=true
fi
