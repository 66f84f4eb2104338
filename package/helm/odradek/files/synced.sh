#!/usr/bin/env bash
# synced.sh <host>: succeeds if the node on that host is in sync, and prints the reasons otherwise. The image's wget would
# discard them.
set -o errexit -o nounset

{ exec 3<>"/dev/tcp/$1/9404"; } 2>/dev/null || { echo "The node on $1 is not listening" && exit 1; }
printf 'GET /health/synced HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
read -r _ status _ <&3
sed '1,/^\r$/d' <&3
[ "$status" = 200 ]
