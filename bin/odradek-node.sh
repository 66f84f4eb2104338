# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the script that sources this one
# Sourced by kafka-run-class.sh: sets the class path and JVM options for a node and for Odradek's commands.

jdk=$(odradek_find_jdk 2>&1) || { echo "$jdk"; exit 1; }
odradek_jdk_workaround "$jdk"
# odradek-check.sh runs its own class with the command line that a dry run prints.
run_class=$main_class
[ "$dry_run" = false ] || run_class=dev.odradek.broker.check.NodeCheck
odradek_build "$base_dir" "$jdk" "$run_class" || exit 1
# Only a quick start creates the optional AOT caches. A regular start should not wait for them.
case " $* " in *" --quick-start "*) odradek_create_caches "$base_dir" "$jdk" ;; esac

odradek_class_path "$run_class"

# useNativeAccessorOnly avoids generating bytecode for reflection at startup. No hot path uses reflection.
jvm=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Djdk.reflect.useNativeAccessorOnly=true)
# The AOT cache already has method profiles, so the compiler thresholds are lowered. At a few hundred requests per second, the
# defaults leave the request path only partly compiled for about 15 seconds.
jvm+=(-XX:Tier4InvocationThreshold=500 -XX:Tier4MinInvocationThreshold=100 -XX:Tier4CompileThreshold=1000)
jvm+=(-XX:Tier4BackEdgeThreshold=8000)
# With its default limits, C2 copies much of the request path into each of its callers. These halve its time, and cost a warm
# node nothing measurable. Lower ones do.
jvm+=(-XX:InlineSmallCode=500 -XX:FreqInlineSize=150)
# The JVM would let a method that was rare in the training run 250 times longer before it optimizes it. These flags are
# diagnostic, so a later JDK may reject them.
if [[ $jdk_version =~ ^25([^0-9]|$) ]]; then
  jvm+=(-XX:+UnlockDiagnosticVMOptions -XX:Tier0ProfileDelayFactor=1 -XX:Tier2ProfileDelayFactor=1)
fi
# Return the memory that the compiler used at startup to the operating system. The interval is not 5 s, which would coincide
# with the JVM's own release of that memory.
jvm+=(-XX:TrimNativeHeapInterval=3000)
# netty's leak detection, which samples about one buffer in a hundred, is only for tests.
jvm+=(-Dio.netty.leakDetection.level=disabled)
# The unpacked native libraries of netty and the codecs. A missing library is unpacked to /tmp on demand.
native=$broker_folder/native
odradek_machine "$jdk"
jvm+=("-Djava.library.path=$native:$native/${machine%-musl}${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}")
jvm+=("-Dorg.xerial.snappy.lib.path=$native/$machine")
# JMX_PORT adds this module, and the AOT cache is valid only for the same set of modules. A jlink runtime may lack it.
for agent in "$jdk"/lib/libmanagement_agent.*; do
  [ -e "$agent" ] && jvm+=(--add-modules=jdk.management.agent) && break
done
# A mirror's copier would map the whole cache, but use few of its classes.
[[ "$main_class $* " == *.MirrorTool*" run "* ]] || odradek_use_cache "$broker_folder/odradek.aot" "$jdk"
jvm+=("-Dodradek.home=$base_dir")
# Set here because an agent may initialize logging first. The JDK's own log manager would lose the node's shutdown messages.
jvm+=(-Djava.util.logging.manager=dev.odradek.broker.logging.NodeLogManager)
# Registers the node's metrics when the platform MBean server is first requested.
jvm+=(-Djavax.management.builder.initial=dev.odradek.broker.metrics.NodeMBeans)
# These jars are loaded only if the configuration names plug-ins.
jvm+=("-Dodradek.kafka.jars=$tools_folder/lib")
# These are loaded only if it names an S3 bucket.
jvm+=("-Dodradek.s3.jars=$s3_folder")
# These are loaded when the console first decodes Avro or Protobuf.
jvm+=("-Dodradek.schema.jars=$schema_folder")
if [ -z "${KAFKA_LOG4J_OPTS:-}" ] && [ -r "$base_dir/config/log4j2.yaml" ]; then
  odradek_file_url "$base_dir/config/log4j2.yaml"
  jvm+=("-Dlog4j2.configurationFile=$file_url")
fi

jvm+=(-XX:+UseCompactObjectHeaders)
heap=-Xmx256m
collector=-XX:+UseSerialGC
if [ "$main_class" = kafka.Kafka ]; then
  . "$base_dir/bin/odradek-sizing.sh"
  odradek_count_processors
  odradek_default_heap
  # The container image and odradek-cluster.sh pass smaller defaults.
  heap=${ODRADEK_DEFAULT_HEAP:-$heap}
  odradek_uses_default_heap || heap=
  # shellcheck disable=SC2086 # several options
  if ! odradek_user_sets collector && ! odradek_user_sets g1; then odradek_select_collector $heap; fi
elif [ "$main_class" = dev.odradek.broker.mirror.cli.MirrorTool ]; then
  # A survivor space holds all batches in flight. If they were promoted, the heap would grow to its limit before any is freed.
  heap="-Xms48m -Xmn36m -Xmx256m -XX:SurvivorRatio=1 -XX:TargetSurvivorRatio=100"
elif [[ $main_class == *.StorageTool || $main_class == *.OrphansTool ]]; then
  # These commands end before C2 would pay off.
  collector+=" -XX:TieredStopAtLevel=1"
fi
performance="$collector -XX:+ExitOnOutOfMemoryError -Djava.awt.headless=true"
