#!/usr/bin/env bash
# Runs Trogdor, Kafka's framework for workloads and fault injection.

case ${1:-} in
  agent) class=agent.Agent ;;
  coordinator) class=coordinator.Coordinator ;;
  agent-client) class=agent.AgentClient ;;
  coordinator-client) class=coordinator.CoordinatorClient ;;
  *)
    echo "USAGE: $0 agent | coordinator | agent-client | coordinator-client [options]; run a command with --help for its options"
    exit 1
    ;;
esac
shift

script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
exec "$(dirname "$script")/kafka-run-class.sh" "org.apache.kafka.trogdor.$class" "$@"
