#!/usr/bin/env bash
# Describes and alters client metrics subscriptions.

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
exec "$(dirname "$script")/kafka-run-class.sh" org.apache.kafka.tools.ClientMetricsCommand "$@"
