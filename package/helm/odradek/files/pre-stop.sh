#!/usr/bin/env bash
# pre-stop.sh <wait> <pause>: postpones the shutdown until the other pods of this StatefulSet have been in sync for <pause> seconds,
# but for at most <wait> + <pause> seconds.
#
# A StatefulSet with parallel pods waits only for the pods that it has already updated, and would stop a second node while one
# with a lower ordinal is down. Some Kubernetes releases, such as 1.33, also ignore its minReadySeconds. The wait is bounded so
# that a degraded cluster can still be updated. The node keeps serving meanwhile.
set -o nounset
pause=$2
deadline=$((SECONDS + $1 + pause))
ordinal=${POD_NAME##*-}

is_synced() {
  timeout 3 bash "${0%/*}/synced.sh" "$1" >/dev/null
}

# Lower ordinals must exist. A higher one exists if its name resolves.
exists() {
  [ "$1" -le "$ordinal" ] || getent hosts "${POD_NAME%-*}-$1.$POD_DOMAIN." >/dev/null
}

find_unsynced_peer() {
  local i
  for ((i = 0; ; i++)); do
    peer=${POD_NAME%-*}-$i
    exists $i || return 1
    [ $i = "$ordinal" ] || is_synced "$peer.$POD_DOMAIN." || return 0
  done
}

# A node that is not in sync itself stops at once, because its restart may be the repair. Without the Service, the release is
# being uninstalled.
is_needed() {
  is_synced localhost && getent hosts "$POD_DOMAIN." >/dev/null
}

# Kubernetes discards the output of a hook, so this goes to the node's log.
report() {
  [ "$1" = "${reported:-}" ] || echo "Postponing the shutdown for up to $((deadline - SECONDS)) s, until $1" >/proc/1/fd/1
  reported=$1
}

# A single pod needs no pause. The voters count too, because DNS may not list a restarted peer yet.
[[ $KAFKA_CONTROLLER_QUORUM_VOTERS == *,* ]] || exists 1 || pause=0

synced_since=
while [ $SECONDS -lt $deadline ] && is_needed; do
  if find_unsynced_peer; then
    synced_since=
    report "$peer is in sync"
  else
    [ $((SECONDS - ${synced_since:=$SECONDS})) -lt "$pause" ] || break
    report "the other pods have been in sync for $pause s"
  fi
  sleep 2
done

# Services stop routing new connections to this pod meanwhile. If all pods are deleted at once, the others also finish their checks.
sleep 5
