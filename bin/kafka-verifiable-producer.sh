#!/usr/bin/env bash
# Produces numbered records and prints each acknowledgment as JSON.

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
exec "$(dirname "$script")/kafka-run-class.sh" org.apache.kafka.tools.VerifiableProducer "$@"
