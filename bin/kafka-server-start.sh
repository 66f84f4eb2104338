#!/usr/bin/env bash
# Starts a node.
#
#   kafka-server-start.sh [-daemon] [--override property=value]*
#       Quick start of a single node on 127.0.0.1:9092. Builds Odradek if needed, and formats data/ if it is empty. If the
#       installation directory is not writable, the data is stored in ~/.local/share/odradek.
#   kafka-server-start.sh [-daemon] server.properties [--override property=value]*
#       Starts a node from a properties file. Format its log directories with kafka-storage.sh first.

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

EXTRA_ARGS=${EXTRA_ARGS-"-name kafkaServer"}

case ${1:-} in
  -daemon) EXTRA_ARGS="-daemon $EXTRA_ARGS"; shift ;;
esac
case ${1:-} in
  "" | --override | --override=*)
    odradek_writable_folder "$base_dir" data
    export LOG_DIR=${LOG_DIR:-${folder%/data}/logs}
    set -- --quick-start "$folder" "$@"
    ;;
esac

# --version and --help must not use the ports and log files of a running node.
for argument in "$@"; do
  case $argument in --version | --help) odradek_unset_node_options; EXTRA_ARGS=; break ;; esac
done

# shellcheck disable=SC2086
exec "$base_dir/bin/kafka-run-class.sh" $EXTRA_ARGS kafka.Kafka "$@"
