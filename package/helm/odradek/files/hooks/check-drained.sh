#!/usr/bin/env bash
# Fails if a broker with an ID of BROKER_COUNT or higher has a replica, or if that cannot be determined. It reads the assignments
# from the remaining brokers, so it also covers a broker that is down.
set -o errexit -o nounset -o pipefail

fail() {
  echo "$*" >&2
  exit 1
}

# This is set if the chart was rendered without knowing whether the update removes brokers.
if [ -n "${FIRST_REMOVED_HOST:-}" ] && ! getent hosts "$FIRST_REMOVED_HOST" >/dev/null; then
  echo "The update removes no running broker"
  exit
fi

settings=$(mktemp)
printf '%s\n' "$CLIENT_SETTINGS" >"$settings"
topics=$(kafka-topics --bootstrap-server "$BOOTSTRAP_SERVERS" --command-config "$settings" --describe) ||
  fail "$topics"$'\n'"Failed to list the replicas, so no broker is removed: repair the cluster, or set scaleDown.check to never"

remaining=$(awk -v count="$BROKER_COUNT" '
  $3 == "Partition:" && match($0, /\tReplicas: [0-9,]+/) {
    n = split(substr($0, RSTART, RLENGTH), ids, /[ ,]/)
    for (i = 2; i <= n; i++) if (ids[i] + 0 >= count + 0 && !replicas[ids[i]]++) example[ids[i]] = $2 "-" $4
  }
  END { for (id in replicas) print "Replicas on broker " id ": " replicas[id] ", including " example[id] }' <<<"$topics")
[ -z "$remaining" ] ||
  fail "$remaining"$'\n'"brokers.count cannot be lowered to $BROKER_COUNT: drain these brokers first, with odradek.balancer.drain or a reassignment"
echo "No broker with an ID of $BROKER_COUNT or higher has a replica"
