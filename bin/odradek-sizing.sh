# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the script that sources this one
# Sourced by odradek-node.sh: selects the heap size, the garbage collector and its options from the memory and the processor
# count. Both are determined as the JVM does, but on Linux without starting a process, which would slow down startup. See
# docs/operating/sizing.md.
#
#   odradek_count_processors               sets `processors`
#   odradek_default_heap                   sets `heap` to the default sizes for `processors` and the memory
#   odradek_select_collector <option>...   sets `collector` to the options for `processors` and the heap; the arguments are
#                                          the default sizes, if they apply

# The prefix of /proc and /sys. Tests set it to a directory with the files of another machine.
system_root=

# Sets `bytes` from a JVM size such as 512m or 6G. The result is empty for a malformed size, which the JVM reports.
odradek_parse_size() {
  bytes=
  [[ $1 =~ ^([0-9]{1,18})([kKmMgGtT]?)$ ]] || return 0
  bytes=$((10#${BASH_REMATCH[1]}))
  case ${BASH_REMATCH[2]} in
    [kK]) bytes=$((bytes << 10)) ;;
    [mM]) bytes=$((bytes << 20)) ;;
    [gG]) bytes=$((bytes << 30)) ;;
    [tT]) bytes=$((bytes << 40)) ;;
  esac
}

# Sets `cgroups` to the directories of this process's cgroup and its ancestors, for cgroup v2 or the v1 controller $1.
odradek_find_cgroups() {
  local controllers path base
  cgroups=()
  [ "${user_container_support:-+}" = + ] && [ -r "$system_root/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,) base=$system_root/sys/fs/cgroup ;;
      *,"$1",*) base=$system_root/sys/fs/cgroup/$1 ;;
      *) continue ;;
    esac
    path=${path%/}
    while [[ $path == /* ]]; do
      cgroups+=("$base$path")
      path=${path%/*}
    done
    cgroups+=("$base")
  done <"$system_root/proc/self/cgroup"
}

odradek_count_processors() {
  local status='' range group quota period
  processors=${user_processors:-}
  [[ $processors =~ ^[1-9][0-9]{0,5}$ ]] && return 0
  processors=0
  [ ! -r "$system_root/proc/self/status" ] || IFS= read -r -d '' status <"$system_root/proc/self/status"
  if [[ $status =~ Cpus_allowed_list:[[:space:]]*([0-9,-]+) ]]; then
    for range in ${BASH_REMATCH[1]//,/ }; do processors=$((processors + ${range#*-} - ${range%-*} + 1)); done
  else
    processors=$(getconf _NPROCESSORS_ONLN 2>/dev/null) || processors=1
  fi
  odradek_find_cgroups cpu
  for group in ${cgroups[@]+"${cgroups[@]}"}; do
    quota='' period=''
    if [ -r "$group/cpu.max" ]; then
      read -r quota period <"$group/cpu.max"
    elif [ -r "$group/cpu.cfs_quota_us" ]; then
      read -r quota <"$group/cpu.cfs_quota_us"
      read -r period <"$group/cpu.cfs_period_us"
    fi
    [[ $quota/$period =~ ^[1-9][0-9]*/[1-9][0-9]*$ ]] || continue
    quota=$(((quota + period - 1) / period))
    [ "$quota" -ge "$processors" ] || processors=$quota
  done
}

# Sets `memory_bytes` to the memory of the machine, or to the container's limit.
odradek_measure_memory() {
  local group file limit
  if [ -r "$system_root/proc/meminfo" ]; then
    read -r _ memory_bytes _ <"$system_root/proc/meminfo"
    memory_bytes=$((memory_bytes << 10))
  else
    memory_bytes=$(sysctl -n hw.memsize 2>/dev/null) || memory_bytes=0
  fi
  odradek_find_cgroups memory
  for group in ${cgroups[@]+"${cgroups[@]}"}; do
    for file in "$group/memory.max" "$group/memory.limit_in_bytes"; do
      [ -r "$file" ] && read -r limit <"$file" || continue
      odradek_parse_size "$limit"
      [ "${bytes:-$memory_bytes}" -ge "$memory_bytes" ] || memory_bytes=$bytes
    done
  done
}

# Sets `heap_mb` to the maximum heap size.
odradek_measure_heap() {
  local option size=${user_heap:-} percent=${user_ram_percentage:-25}
  for option in "$@"; do
    [[ $option != -Xmx* ]] || size=${option#-Xmx}
  done
  odradek_parse_size "$size"
  if [ -z "$bytes" ]; then
    odradek_parse_size "${user_ram:-}"
    if [ -n "$bytes" ]; then memory_bytes=$bytes; else odradek_measure_memory; fi
    [[ $percent =~ ^[0-9]{1,3} ]] && percent=$((10#${BASH_REMATCH[0]})) || percent=25
    bytes=$((memory_bytes * percent / 100))
  fi
  heap_mb=$((bytes >> 20))
}

# Sets `young_mb` to $1 MiB for each processor, but at least $2 and at most $3.
odradek_scale_young() {
  young_mb=$(($1 * processors))
  young_mb=$((young_mb < $2 ? $2 : young_mb > $3 ? $3 : young_mb))
}

# The limit is at least Kafka's 1 GiB, unless that leaves too little for the rest of the process. The heap takes memory only as it
# grows. The whole young generation becomes resident sooner or later, so it starts small. More processors fill it faster.
odradek_default_heap() {
  local memory_mb least_mb max_mb=$((processors > 16 ? 4096 : 256 * processors))
  odradek_measure_memory
  memory_mb=$((memory_bytes >> 20))
  least_mb=$((memory_mb < 1280 ? 512 : memory_mb < 1792 ? memory_mb - 768 : 1024))
  max_mb=$((max_mb > memory_mb / 4 ? memory_mb / 4 : max_mb))
  max_mb=$((max_mb < least_mb ? least_mb : max_mb))
  odradek_scale_young 3 12 64
  heap="-Xms$((young_mb + 52))m -Xmx${max_mb}m -XX:NewSize=${young_mb}m"
  heap+=" -XX:MaxDirectMemorySize=$((max_mb > 1024 ? max_mb / 2 : 512))m"
}

# Whether the kernel gives huge pages only to processes that ask. They save address translations after each context switch.
# That is about 9% of the CPU under light load. They cost 6 MiB when idle, and the first use of a page may wait while the kernel
# compacts memory.
odradek_huge_pages_need_advice() {
  local modes=''
  { read -r modes <"$system_root/sys/kernel/mm/transparent_hugepage/enabled"; } 2>/dev/null
  [[ $modes == *'[madvise]'* ]]
}

# A young collection pauses for as long as it takes to copy the survivors, and all objects may survive, for example while
# offsets are loaded. The young generation is therefore capped for any heap size. The serial collector needs no threads and
# returns memory, which a broker needs for the page cache. However, its full pauses grow with the heap, which G1 avoids if
# there are spare processors.
odradek_select_collector() {
  odradek_measure_heap "$@"
  if [ "$heap_mb" -le 1024 ] || [ "$processors" -le 2 ] || odradek_user_sets UseG1GC; then
    odradek_scale_young 8 24 64
    collector=-XX:+UseSerialGC
    [ "$young_mb" -ge $((heap_mb / 3)) ] || collector+=" -XX:MaxNewSize=${young_mb}m"
    if odradek_huge_pages_need_advice; then collector+=" -XX:+UseTransparentHugePages"; fi
  else
    # Without an explicit minimum, G1 reserves 5% of the heap for the young generation, regardless of pause times.
    odradek_scale_young 16 64 $((heap_mb / 3))
    collector="-XX:+UseG1GC -XX:MaxGCPauseMillis=10 -XX:NewSize=32m -XX:MaxNewSize=${young_mb}m"
    collector+=" -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent"
  fi
  # Without this option, loading classes for TLS or a plug-in triggers a full collection.
  collector+=" -XX:MetaspaceSize=96m"
}
