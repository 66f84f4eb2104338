#!/usr/bin/env bash
# Starts a node.
#
#   kafka-server-start.sh [-daemon] [--override property=value]*
#       one node to try things out: builds Odradek where that is missing, formats data/ where that is empty, serves
#       127.0.0.1:9092; where nothing can be written beside bin/, data lies in ~/.local/share/odradek
#   kafka-server-start.sh [-daemon] server.properties [--override property=value]*
#       the node of a properties file, whose directories kafka-storage.sh has formatted

# The home of Odradek, also when a symbolic link led here. CDPATH would lead cd elsewhere.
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
    odradek_folder "$base_dir" data
    export LOG_DIR=${LOG_DIR:-${folder%/data}/logs}
    set -- --quick-start "$folder" "$@"
    ;;
esac

# What only prints something leaves a running node its ports and logs.
for argument in "$@"; do
  case $argument in --version | --help) odradek_leave_node_alone; EXTRA_ARGS=; break ;; esac
done

# shellcheck disable=SC2086
exec "$base_dir/bin/kafka-run-class.sh" $EXTRA_ARGS kafka.Kafka "$@"
