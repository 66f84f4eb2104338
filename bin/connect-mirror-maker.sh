#!/usr/bin/env bash
# Runs MirrorMaker 2, which replicates topics between clusters.

if [ $# -lt 1 ]; then
  echo "USAGE: $0 [-daemon] mm2.properties"
  exit 1
fi

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
EXTRA_ARGS=${EXTRA_ARGS-"-name mirrorMaker"}
case $1 in
  -daemon) EXTRA_ARGS="-daemon $EXTRA_ARGS"; shift ;;
esac
# shellcheck disable=SC2086
exec "$(dirname "$script")/kafka-run-class.sh" $EXTRA_ARGS org.apache.kafka.connect.mirror.MirrorMaker "$@"
