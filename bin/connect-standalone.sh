#!/usr/bin/env bash
# Runs a Kafka Connect worker in standalone mode, with the connectors configured in the given files.

if [ $# -lt 1 ]; then
  echo "USAGE: $0 [-daemon] connect-standalone.properties [connector1.properties connector2.json ...]"
  exit 1
fi

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
EXTRA_ARGS=${EXTRA_ARGS-"-name connectStandalone"}
case $1 in
  -daemon) EXTRA_ARGS="-daemon $EXTRA_ARGS"; shift ;;
esac
# shellcheck disable=SC2086
exec "$(dirname "$script")/kafka-run-class.sh" $EXTRA_ARGS org.apache.kafka.connect.cli.ConnectStandalone "$@"
