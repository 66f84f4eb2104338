#!/usr/bin/env bash
# Prints the problems of a cluster. See docs/reference/health.md for its options.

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
odradek_program_help "$base_dir" "$script" dev.odradek.broker.health.HealthTool "$@"

# Another node may be running, so this process must not use its ports or log files.
odradek_unset_node_options

exec "$base_dir/bin/kafka-run-class.sh" dev.odradek.broker.health.HealthTool "$@"
