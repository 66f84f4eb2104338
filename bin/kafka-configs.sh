#!/usr/bin/env bash
# Describes and alters the configs of topics, brokers, clients, users and groups.

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
exec "$(dirname "$script")/kafka-run-class.sh" org.apache.kafka.tools.ConfigCommand "$@"
