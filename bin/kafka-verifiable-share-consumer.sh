#!/usr/bin/env bash
# Consumes a topic as a member of a share group and prints each event as JSON.

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
exec "$(dirname "$script")/kafka-run-class.sh" org.apache.kafka.tools.VerifiableShareConsumer "$@"
