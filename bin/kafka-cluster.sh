#!/usr/bin/env bash
# Prints the ID and the endpoints of a cluster, and unregisters brokers.

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
exec "$(dirname "$script")/kafka-run-class.sh" org.apache.kafka.tools.ClusterTool "$@"
