#!/usr/bin/env bash
# shellcheck disable=SC2154 # odradek_libraries sets the directories
# Builds Odradek if needed, and creates the AOT caches that speed up startup. Run it after a Java upgrade, or if a cache
# could not be created.

# The other scripts source this file:
#
#   odradek_build <home> <jdk> [class]   builds the broker and the commands unless the jars of this main class exist, and logs
#                                        to target/build.log; on failure, prints one line to standard output and returns 1
#   odradek_fetch_tools <home> <jdk>     does the same for the jars of Kafka's tools, which Maven downloads
#   odradek_use_cache <cache> <jdk>      adds an AOT cache to the options in `jvm` if the cache is valid
#   odradek_create_caches <home> <jdk>   creates missing or outdated AOT caches for the broker and the tools, unless another
#                                        process holds the build lock or the directory is not writable

# A cache is valid only for the jars and the JDK that created it. The JVM would silently ignore an outdated cache.
odradek_cache_is_valid() {
  local jar cached_release='' current_release=''
  [ -e "$1" ] || return 1
  for jar in "${1%/*}"/odradek-*.jar "${1%/*}"/lib/*.jar; do
    [ "$jar" -nt "$1" ] && return 1
  done
  { IFS= read -r -d '' cached_release <"$1.java"; IFS= read -r -d '' current_release <"$2/release"; } 2>/dev/null
  [ "$cached_release" = "$current_release" ]
}

odradek_use_cache() {
  # An empty file records that the cache could not be created.
  if [ -s "$1" ] && odradek_cache_is_valid "$1" "$2"; then jvm+=("-XX:AOTCache=$1" '-Xlog:aot*=off' '-Xlog:cds*=off'); fi
}

# libraries.txt is written after all jars have been copied. In a clone, `git pull` may have changed the Kafka release since.
odradek_has_tools() {
  local pom release='<kafka.version>([^<]*)<'
  odradek_libraries "$1"
  [ -e "$tools_folder/libraries.txt" ] || return 1
  [ -r "$1/pom.xml" ] || return 0
  IFS= read -r -d '' pom <"$1/pom.xml"
  [[ $pom =~ $release ]] || return 0
  [ -e "$tools_folder/lib/kafka-clients-${BASH_REMATCH[1]}.jar" ]
}

# Opens the lock file for builds and cache creation as file descriptor 8.
odradek_open_lock() {
  odradek_libraries "$1"
  { mkdir -p "$build_folder" && exec 8>"$build_folder/build.lock"; } 2>/dev/null
}

# The build selects its own collector. Other options in these variables, such as a proxy, may be needed for downloads.
odradek_unselect_collector() {
  local variable collector
  for variable in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
    for collector in $odradek_collectors; do
      [ -z "${!variable:-}" ] || export "$variable=${!variable//-XX:+$collector/}"
    done
  done
}

# Runs Maven with its output in a log file. On a terminal, shows the module that is being built.
odradek_maven() {
  local home=$1 jdk=$2 log=$3 options=${MAVEN_OPTS:-"-XX:+UseSerialGC -XX:TieredStopAtLevel=1"} pid line seen=''
  shift 3
  odradek_jdk_workaround "$jdk"
  (cd "$home" && odradek_unselect_collector && JAVA_HOME=$jdk MAVEN_OPTS="$workaround $options" \
    exec mvn -B -ntp -T2 -Dmaven.test.skip=true "$@") >"$log" 2>&1 8>&- &
  pid=$!
  trap 'kill "$pid" 2>/dev/null; exit 130' INT TERM
  while kill -0 "$pid" 2>/dev/null; do
    if [ -t 1 ]; then
      line=$(sed -n 's/^\[INFO\] Building Odradek \([^:]*\):.*\[\([0-9]*\)\/\([0-9]*\)\]$/Building \2 of \3: \1/p' "$log" | tail -n 1)
      if [ "$line" != "$seen" ]; then
        printf '\r\033[K%s' "$line"
        seen=$line
      fi
    fi
    sleep 0.2
  done
  trap - INT TERM
  [ -t 1 ] && printf '\r\033[K'
  wait "$pid"
}

odradek_build() {
  local home=$1 jdk=$2 class=${3:-} log=$1/target/build.log start=$SECONDS
  odradek_is_built "$home" "$class" && return 0
  command -v mvn >/dev/null || {
    echo "Odradek is not built yet and mvn is not on PATH: install Maven 3.8 or later, then try again"
    return 1
  }
  # A concurrent start waits for the build of the first one.
  if ! odradek_open_lock "$home"; then
    echo "Odradek is not built yet and $home/target is not writable: run $home/bin/odradek-build.sh as the owner of $home"
    return 1
  fi
  if command -v flock >/dev/null; then flock 8; fi
  if ! odradek_is_built "$home" "$class"; then
    # A build replaces the jars of a node that may be running, so a command does not start it unasked.
    if odradek_is_built "$home" && [ "${BASH_SOURCE[0]}" != "$0" ]; then
      exec 8>&-
      echo "The broker is built, but the commands are not: stop the nodes of $home, and run $home/bin/odradek-build.sh"
      return 1
    fi
    [ -t 1 ] || echo "Building Odradek for first use; see $log"
    if ! odradek_maven "$home" "$jdk" "$log" -pl commands -am package || ! odradek_is_built "$home" "$class"; then
      exec 8>&-
      echo "Failed to build Odradek: $(grep -m1 '^\[ERROR\]' "$log" | cut -c1-200); see $log"
      return 1
    fi
    odradek_create_caches "$home" "$jdk" locked
    echo "Built in $((SECONDS - start)) s"
  fi
  exec 8>&-
}

odradek_fetch_tools() {
  local home=$1 jdk=$2 log=$1/target/tools.log what="Apache Kafka's tools"
  odradek_has_tools "$home" && return 0
  command -v mvn >/dev/null || {
    echo "$what are not downloaded yet and mvn is not on PATH: install Maven 3.8 or later, then try again"
    return 1
  }
  if ! { mkdir -p "$home/tools/target" && odradek_open_lock "$home"; } 2>/dev/null; then
    echo "$what are not downloaded yet and $home/tools/target is not writable: run $home/bin/kafka-topics.sh --version as the owner of $home"
    return 1
  fi
  if command -v flock >/dev/null; then flock 8; fi
  if ! odradek_has_tools "$home"; then
    echo "Downloading $what for first use; see $log"
    if ! odradek_maven "$home" "$jdk" "$log" -pl tools package || ! odradek_has_tools "$home"; then
      exec 8>&-
      echo "Failed to download $what: $(grep -m1 '^\[ERROR\]' "$log" | cut -c1-200); see $log"
      return 1
    fi
    odradek_is_built "$home" && odradek_create_caches "$home" "$jdk" locked
  fi
  exec 8>&-
}

odradek_create_caches() {
  local home=$1 jdk=$2 node=false tool=false
  odradek_libraries "$home"
  [ -w "$broker_folder" ] && ! odradek_cache_is_valid "$broker_folder/odradek.aot" "$jdk" && node=true
  odradek_has_tools "$home" && [ -w "$tools_folder" ] && ! odradek_cache_is_valid "$tools_folder/tools.aot" "$jdk" && tool=true
  [ $node$tool = falsefalse ] && return 0
  if [ "${3:-}" != locked ]; then
    odradek_open_lock "$home" || return 0
    if command -v flock >/dev/null && ! flock -n 8; then
      exec 8>&-
      return 0
    fi
  fi
  if [ -t 1 ]; then printf 'Creating AOT caches for faster startup'; else echo "Creating AOT caches for faster startup"; fi
  if [ $tool = true ]; then odradek_train_tools || odradek_do_without "$tools_folder/tools.aot"; fi
  if [ $node = true ]; then odradek_train_node || odradek_do_without "$broker_folder/odradek.aot"; fi
  [ -t 1 ] && printf '\r\033[K'
  [ "${3:-}" = locked ] || exec 8>&-
}

odradek_train_tools() {
  odradek_train "$tools_folder/tools.aot" dev.odradek.broker.training.TrainingRun 1 \
    "$home/bin/kafka-run-class.sh" "-XX:AOTCacheOutput=$tools_folder/tools.aot.new" dev.odradek.tools.ToolsTrainingRun
}

# Kafka's clients come with its tools. Without them, the cache has the classes but no profiles.
odradek_train_node() {
  local cache=$broker_folder/odradek.aot
  set -- "$cache" "-XX:AOTCacheOutput=$cache.new" dev.odradek.broker.training.TrainingRun
  odradek_has_tools "$home" || { odradek_train "$@" 1; return; }
  odradek_train "$@" 2 "$home/bin/kafka-run-class.sh" dev.odradek.tools.TrainingClients && return 0
  odradek_train "$@" 1 || return 1
  odradek_training_failed "Failed to train the AOT cache $cache with clients, so a new node will need more CPU"
  # The next run of this script replaces a cache that is older than the tools.
  touch "$tools_folder/libraries.txt" 2>/dev/null
  return 0
}

# Creates the AOT cache $1 in a training run, in which a node serves typical requests from a temporary directory. The other
# arguments are those of kafka-run-class.sh, and make one JVM write $1.new. On failure, logs the output and returns 1.
odradek_train() {
  local cache=$1 dir status=0
  shift
  dir=$(mktemp -d) || return 1
  rm -f "$cache"
  # Train with the default JVM options, because the cache is valid for those. The run exits by itself.
  if (
    unset KAFKA_HEAP_OPTS KAFKA_JVM_PERFORMANCE_OPTS KAFKA_GC_LOG_OPTS KAFKA_JMX_OPTS JMX_PORT KAFKA_LOG4J_OPTS KAFKA_OPTS \
      CLASSPATH KAFKA_DEBUG JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    LOG_DIR=$dir exec "$home/bin/kafka-run-class.sh" "-Dodradek.training.directory=$dir" "$@"
  ) >"$dir/log" 2>&1 8>&- && [ -s "$cache.new" ]; then
    mv "$cache.new" "$cache"
  else
    { echo "A training run for $cache failed. Its output:"; cat "$dir/log"; } >>"$build_folder/build.log"
    status=1
  fi
  cat "$jdk/release" >"$cache.java" 2>/dev/null
  rm -rf "$dir" "$cache.new" "$cache.new.config"
  return $status
}

# The cache $1 is optional. An empty file prevents a new attempt at every start.
odradek_do_without() {
  odradek_training_failed "Failed to create the AOT cache $1, so startup will be slower"
  : >"$1"
}

odradek_training_failed() {
  [ -t 1 ] && printf '\r\033[K'
  echo "$1; see $build_folder/build.log, and run $home/bin/odradek-build.sh again"
}

if [ "${BASH_SOURCE[0]}" = "$0" ]; then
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
  odradek_help_or_version "$base_dir" "$script" "$@"
  . "$base_dir/bin/odradek-jdk.sh"
  jdk=$(odradek_find_jdk 2>&1) || { echo "$jdk"; exit 1; }
  odradek_libraries "$base_dir"
  # Forget earlier failures, so that these caches are tried again.
  for cache in "$broker_folder/odradek.aot" "$tools_folder/tools.aot"; do [ -s "$cache" ] || rm -f "$cache" 2>/dev/null; done
  # The node was trained without clients if the tools were downloaded later.
  [ ! "$tools_folder/libraries.txt" -nt "$broker_folder/odradek.aot" ] || rm -f "$broker_folder/odradek.aot" 2>/dev/null
  # A copy of a build has no sources, and may have been made without the commands.
  class=
  [ ! -e "$base_dir/commands/pom.xml" ] || class=dev.odradek.broker.check.CheckTool
  odradek_build "$base_dir" "$jdk" "$class" && odradek_create_caches "$base_dir" "$jdk" || exit 1
  jvm=()
  odradek_use_cache "$broker_folder/odradek.aot" "$jdk"
  [ ${#jvm[@]} != 0 ] || [ -w "$broker_folder" ] ||
    echo "There is no AOT cache for this JDK, so startup will be slower: run $0 as the owner of $broker_folder"
fi
