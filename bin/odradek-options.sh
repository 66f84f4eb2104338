# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the script that sources this one
# Sourced by kafka-run-class.sh: combines the user's JVM options with the defaults. The user's options take precedence.
#
#   odradek_split_command <word>...        sets `main_class`, and `leading_options` to the number of JVM options before it
#   odradek_user_options <option>...       sets the array `user_options` to the options that Java 25 still supports, and
#                                          records their subjects and those in the JVM's own environment variables
#   odradek_user_sets <subject>            returns whether the user has set an option with that subject
#   odradek_uses_default_heap              returns whether the user has set no heap size
#   odradek_default_options <option>...    sets the array `default_options` to the options whose subject the user has not set
#
# An option's subject is the name of its flag or property, or one of the groups in odradek_subject. Placing the defaults first
# would not be enough: some options are mutually exclusive, and the JVM reads JAVA_TOOL_OPTIONS before its command line.

odradek_split_command() {
  leading_options=0
  while [ $# -gt 0 ]; do
    case $1 in
      # The value is the next word.
      -cp | -classpath | --class-path | -p | --module-path | --upgrade-module-path | --add-modules | --limit-modules | \
        --add-opens | --add-exports | --add-reads | --patch-module | --enable-native-access)
        [ $# -gt 1 ] || break
        shift
        leading_options=$((leading_options + 1))
        ;;
      -* | @*) ;;
      *) break ;;
    esac
    shift
    leading_options=$((leading_options + 1))
  done
  main_class=${1:-}
}

# Sets `subject`. It is empty for options that are cumulative.
odradek_subject() {
  if [[ $1 == -XX:+Use*GC && " $odradek_collectors " == *" ${1#-XX:+} "* ]]; then
    subject=collector
    return 0
  fi
  case $1 in
    -XX:-UseSerialGC) subject=collector ;;
    -Xm[sx]* | -XX:MaxHeapSize=* | -XX:InitialHeapSize=* | -XX:MinHeapSize=* | -XX:SoftMaxHeapSize=* | \
      -XX:*RAMPercentage=* | -XX:MaxRAM=*) subject=heap ;;
    -Xmn* | -XX:NewSize=* | -XX:MaxNewSize=* | -XX:NewRatio=*) subject=young ;;
    # It affects only the options that follow it.
    -XX:[+-]UnlockDiagnosticVMOptions) subject= ;;
    -XX:AOT* | -XX:[+-]AOTClassLinking) subject=cache ;;
    -XX:[+-]*) subject=${1#-XX:?} ;;
    -XX:*) subject=${1#-XX:} subject=${subject%%=*} ;;
    -D* | --sun-misc-unsafe-memory-access=*) subject=${1%%=*} ;;
    *) subject= ;;
  esac
}

# Adds the subjects of options, and of the option files that they name, to `user_subjects`.
#
#   $1   how many more levels of files to follow
odradek_record_subjects() {
  local depth=$1 option subject
  shift
  for option in "$@"; do
    option=${option//[\"\']/}
    odradek_subject "$option"
    user_subjects+="$subject "
    case $option in
      @*) odradek_record_file "$depth" "${option#@}" '' ;;
      -XX:VMOptionsFile=*) odradek_record_file "$depth" "${option#*=}" '' ;;
      -XX:Flags=*) odradek_record_file "$depth" "${option#*=}" -XX: ;;
      # The values by which odradek-sizing.sh selects a collector. The last occurrence wins.
      -Xmx*) user_heap=${option#-Xmx} ;;
      -XX:MaxHeapSize=*) user_heap=${option#*=} ;;
      -XX:MaxRAM=*) user_ram=${option#*=} ;;
      -XX:MaxRAMPercentage=*) user_ram_percentage=${option#*=} ;;
      -XX:ActiveProcessorCount=*) user_processors=${option#*=} ;;
      -XX:[+-]UseContainerSupport) user_container_support=${option:4:1} ;;
      -XX:+AggressiveHeap) user_subjects+='collector heap young ' ;;
      # Kafka's scripts select G1, so users tune it without naming it.
      -XX:G1* | -XX:[+-]G1* | -XX:MaxGCPauseMillis=* | -XX:InitiatingHeapOccupancyPercent=*) user_subjects+='g1 ' ;;
      # Class data sharing excludes the cache, and an archive is valid only for the object headers that it was created with.
      -Xshare:* | -XX:SharedArchiveFile=* | -XX:SharedClassListFile=* | -XX:DumpLoadedClassList=* | -XX:ArchiveClassesAtExit=* | \
        -XX:+AutoCreateSharedArchive | -XX:+RecordDynamicDumpInfo) user_subjects+='cache UseCompactObjectHeaders ' ;;
      -XX:-UseCompressedClassPointers | -XX:LockingMode=*) user_subjects+='UseCompactObjectHeaders ' ;;
    esac
  done
}

# $1 is the remaining nesting depth, $2 the file, and $3 the prefix that its options omit. The JVM reports unreadable files.
odradek_record_file() {
  local line words
  [ "$1" -gt 0 ] && [ -f "$2" ] && [ -r "$2" ] || return 0
  while IFS= read -r line || [ -n "$line" ]; do
    line=${line%%#*}
    read -r -a words <<<"${line//$'\r'/}"
    [ ${#words[@]} = 0 ] || odradek_record_subjects $(($1 - 1)) "${words[@]/#/$3}"
  done <"$2"
}

# Returns whether Java 25 refuses to start with an option from Java 8 to 23, the releases that run Kafka. These options affect
# only tuning or the format of the GC log.
odradek_is_removed() {
  case ${1#-XX:} in
    *CMS* | ?UseConcMarkSweepGC | ?UseParNewGC | ?UseParallelOldGC | ?AggressiveOpts | ?UseFastAccessorMethods | *BiasedLocking* | \
      PermSize=* | MaxPermSize=* | OldSize=* | *RAMFraction=* | ?UseCGroupMemoryLimitForHeap | ?UseContainerCpuShares | \
      ?PreferContainerQuotaForCPUCount | ?ScavengeBeforeFullGC | ?UseHugeTLBFS | ?UseSHM | ?G1UsePreventiveGC | \
      GCLockerRetryAllocationCount=* | G1ConcRefinement*Zone=* | G1ConcRS* | ?ExplicitGCInvokesConcurrentAndUnloadsClasses | \
      ?PrintGCDateStamps | ?PrintGCTimeStamps | ?PrintGCCause | ?PrintGCApplication*Time | ?PrintTenuringDistribution | \
      ?PrintHeapAtGC | ?PrintAdaptiveSizePolicy | ?PrintReferenceGC | ?PrintPromotionFailure | ?UseGCLogFileRotation | \
      NumberOfGCLogFiles=* | GCLogFileSize=*) [[ $1 == -XX:* && $1 != *=*CMS* && $1 != *=*BiasedLocking* ]] ;;
    -d64 | -Djava.security.manager=allow) true ;;
    *) false ;;
  esac
}

odradek_user_options() {
  local option removed=
  user_options=()
  for option in "$@"; do
    if odradek_is_removed "$option"; then removed+=" $option"; else user_options+=("$option"); fi
  done
  [ -z "$removed" ] || echo "Ignoring JVM options that Java 25 no longer supports:$removed" >&2
  user_subjects=' ' user_heap='' user_ram='' user_ram_percentage='' user_processors='' user_container_support=''
  # shellcheck disable=SC2086 # each variable holds several options
  odradek_record_subjects 3 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} "${user_options[@]}" ${_JAVA_OPTIONS:-}
}

odradek_user_sets() {
  [[ $user_subjects == *" $1 "* ]]
}

odradek_uses_default_heap() {
  [ -z "${KAFKA_HEAP_OPTS:-}" ] && ! odradek_user_sets heap
}

odradek_default_options() {
  local option subject
  default_options=()
  for option in "$@"; do
    odradek_subject "$option"
    [ -n "$subject" ] && odradek_user_sets "$subject" && continue
    if [ "$subject" = collector ] && odradek_user_sets g1; then option=-XX:+UseG1GC; fi
    default_options+=("$option")
  done
}
