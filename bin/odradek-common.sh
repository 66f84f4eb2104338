# shellcheck shell=bash
# shellcheck disable=SC2034 # functions set variables for their callers
# Process and directory helpers for Linux (including Alpine) and macOS. The other scripts source this file.
#
#   odradek_home <script>            prints the installation directory, given a script path that is not a symbolic link
#   odradek_libraries <home>         sets `broker_folder`, `s3_folder`, `schema_folder`, `commands_folder` and `tools_folder` to
#                                    the directories with the jars of the broker, its S3 client, its Avro and Protobuf
#                                    decoders, Odradek's commands and Kafka's tools, and `build_folder` to the directory of
#                                    the build lock and log
#   odradek_is_command <class>       returns whether a main class is in the jars of the commands
#   odradek_is_built <home> [class]  returns whether the jars exist that this main class needs, by default a node
#   odradek_class_path <class>       sets `class_path` to these jars
#   odradek_usage <script>           prints the comment at the top of a script
#   odradek_help_or_version <home> <script> <argument>...
#                                    prints the usage or the version and exits, if an argument requests it
#   odradek_program_help <home> <script> <class> <argument>...
#                                    the same, but shows the help of a Java class if that needs no build
#   odradek_processes [pid]          prints the ID and the command line of all processes, or of one
#   odradek_writable_folder <home> <name> [read-only]
#                                    sets `folder` to the default directory for data, logs or a cluster: <home>/<name>. If
#                                    that is not writable (in a package, or after a run as root), selects and prints a
#                                    per-user directory. With a third argument, an existing <home>/<name> is used unless
#                                    the per-user directory exists
#   odradek_file_url <file>          sets `file_url` to the URL of a file, for log4j
#   odradek_unset_node_options       removes the ports, agents and JVM log files from the environment, because only the
#                                    running node may use them

# The flags that select a garbage collector.
odradek_collectors='UseSerialGC UseParallelGC UseG1GC UseZGC UseShenandoahGC UseEpsilonGC'

odradek_home() {
  local home
  home=$(cd "${1%/*}/.." && pwd)
  # bin/ may itself be a symbolic link, placed where another broker was installed so that its service definition keeps
  # working. The link is followed only if its parent directory contains no broker.
  [ -d "$home/broker" ] || [ -d "$home/libs/broker" ] || home=$(cd -P "${1%/*}/.." && pwd)
  printf '%s\n' "$home"
}

odradek_libraries() {
  if [ -d "$1/libs/broker" ]; then
    # This is an installed package.
    broker_folder=$1/libs/broker s3_folder=$1/libs/s3 schema_folder=$1/libs/schema
    commands_folder=$1/libs/commands tools_folder=$1/libs/tools build_folder=$1/libs
  else
    broker_folder=$1/broker/target s3_folder=$1/broker/s3/target schema_folder=$1/broker/schema/target
    commands_folder=$1/commands/target tools_folder=$1/tools/target build_folder=$1/target
  fi
}

odradek_is_command() {
  [[ $1 =~ ^dev\.odradek\.broker\.(check|health|kubernetes|mirror|recover|restore|verify)\. ]]
}

odradek_is_built() {
  local jar_files
  odradek_libraries "$1"
  jar_files=("$broker_folder"/odradek-broker-*.jar)
  [ -e "${jar_files[0]}" ] || return 1
  jar_files=("$commands_folder"/odradek-commands-*.jar)
  ! odradek_is_command "${2:-}" || [ -e "${jar_files[0]}" ]
}

# The order is fixed, because the AOT cache is valid only for a class path that starts with the broker's jars.
odradek_class_path() {
  local jar jar_files=("$broker_folder"/odradek-broker-*.jar "$broker_folder"/lib/*.jar)
  if odradek_is_command "$1"; then jar_files+=("$commands_folder"/odradek-commands-*.jar "$commands_folder"/lib/*.jar); fi
  class_path=
  for jar in "${jar_files[@]}"; do class_path+=${class_path:+:}$jar; done
}

odradek_usage() {
  sed -n '1d; /^#/!q; /^# shellcheck/d; s/^# \{0,1\}//p' "$1"
}

odradek_help_or_version() {
  local argument version commit=
  for argument in "${@:3}"; do
    case $argument in
      -h | --help) odradek_usage "$2" ;;
      --version)
        if [ -e "$1/VERSION" ]; then
          read -r version commit <"$1/VERSION"
        else
          version=$(sed -n 's|.*<revision>\(.*\)</revision>.*|\1|p' "$1/pom.xml")
        fi
        echo "Odradek $version${commit:+, commit $commit}"
        ;;
      *) continue ;;
    esac
    exit 0
  done
}

odradek_program_help() {
  local argument before=()
  for argument in "${@:4}"; do
    if [[ $argument == -h || $argument == --help ]] && odradek_is_built "$1" "$3"; then
      odradek_unset_node_options
      exec "$1/bin/kafka-run-class.sh" "$3" "${before[@]}" --help
    fi
    before+=("$argument")
  done
  odradek_help_or_version "$1" "$2" "${@:4}"
}

odradek_processes() {
  local file id argument command
  if ! [ -r "/proc/$$/cmdline" ]; then
    if [ -n "${1:-}" ]; then set -- -p "$1"; else set -- -ax; fi
    ps -ww "$@" -o pid= -o args=
    return
  fi
  # Read /proc, because ps may be missing and BusyBox's ps truncates long lines.
  for file in /proc/${1:-[0-9]*}/cmdline; do
    id=${file#/proc/}
    command=
    { while IFS= read -r -d '' argument; do command+=" $argument"; done <"$file"; } 2>/dev/null
    [ -z "$command" ] || printf '%s%s\n' "${id%/cmdline}" "$command"
  done
}

odradek_writable_folder() {
  local home=$1 name=$2 place=$1 user_dir=~
  folder=$home/$name
  if [ -e "$folder" ]; then place=$folder; fi
  [ -w "$place" ] && return
  user_dir=${XDG_DATA_HOME:-$user_dir/.local/share}/odradek/$name
  [ -n "${3:-}" ] && [ -e "$folder" ] && ! [ -e "$user_dir" ] && return
  # Some service accounts have no home directory.
  { [ -d "${user_dir%/*}" ] || mkdir -p "${user_dir%/*}"; } 2>/dev/null || user_dir=${TMPDIR:-/tmp}/odradek-$UID/$name
  folder=$user_dir
  echo "Using $folder because $place is not writable"
}

odradek_file_url() {
  local character code
  # Percent-encode the characters that are invalid in a URL, and the comma, which log4j treats as a separator.
  file_url=$1
  for character in % ' ' ',' '[' ']' '#' '?' '"' '<' '>' '\' '^' '`' '{' '|' '}'; do
    printf -v code '%%%02X' "'$character"
    file_url=${file_url//"$character"/$code}
  done
  file_url=file://$file_url
}

odradek_unset_node_options() {
  local variable option options
  unset JMX_PORT KAFKA_JMX_OPTS KAFKA_GC_LOG_OPTS KAFKA_DEBUG
  for variable in KAFKA_OPTS KAFKA_JVM_PERFORMANCE_OPTS KAFKA_HEAP_OPTS KAFKA_LOG4J_OPTS; do
    options=
    for option in ${!variable:-}; do
      case $option in
        -javaagent:* | -agentlib:* | -agentpath:* | -Xrun* | -Dcom.sun.management.jmxremote* | -Xlog:* | -Xloggc:* | \
          -XX:StartFlightRecording* | -XX:FlightRecorderOptions*) ;;
        *) options+=" $option" ;;
      esac
    done
    [ -z "${!variable:-}" ] || export "$variable=$options"
  done
}
