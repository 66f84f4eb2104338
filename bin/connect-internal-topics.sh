#!/usr/bin/env bash
# Creates the internal topics of a distributed Kafka Connect cluster before its first worker starts.

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
exec "$(dirname "$script")/kafka-run-class.sh" org.apache.kafka.tools.ConnectInternalTopics "$@"
