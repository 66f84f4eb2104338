#!/usr/bin/env bash
# Prints partition offsets: earliest, latest, or by timestamp.

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
exec "$(dirname "$script")/kafka-run-class.sh" org.apache.kafka.tools.GetOffsetShell "$@"
