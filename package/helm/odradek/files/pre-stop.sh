#!/usr/bin/env bash
# pre-stop.sh <seconds>: postpones the shutdown, for at most that long, until the other pods of this StatefulSet are in sync.
#
# A StatefulSet with parallel pods waits only for the pods that it has already updated, and would stop a second node while one
# with a lower ordinal is down. The wait is bounded so that a degraded cluster can still be updated. The node keeps serving
# meanwhile.
set -o nounset
deadline=$((SECONDS + $1))
ordinal=${POD_NAME##*-}

is_synced() {
  timeout 3 bash "${0%/*}/synced.sh" "$1" >/dev/null
}

# Lower ordinals must exist. A higher one exists if its name resolves.
find_unsynced_peer() {
  local i
  for ((i = 0; ; i++)); do
    peer=${POD_NAME%-*}-$i
    [ $i -le "$ordinal" ] || getent hosts "$peer.$POD_DOMAIN." >/dev/null || return 1
    [ $i = "$ordinal" ] || is_synced "$peer.$POD_DOMAIN." || return 0
  done
}

# A node that is not in sync itself stops at once, because its restart may be the repair. Without the Service, the release is
# being uninstalled.
is_needed() {
  is_synced localhost && getent hosts "$POD_DOMAIN." >/dev/null
}

reported=
while [ $SECONDS -lt $deadline ] && is_needed && find_unsynced_peer; do
  # Kubernetes discards the output of a hook, so this goes to the node's log.
  [ "$peer" = "$reported" ] || echo "Postponing the shutdown for up to $((deadline - SECONDS)) s, until $peer is in sync" >/proc/1/fd/1
  reported=$peer
  sleep 2
done

# Services stop routing new connections to this pod meanwhile. If all pods are deleted at once, the others also finish their checks.
sleep 5
