#!/usr/bin/env bash
# Runs simulated clusters of production code under random faults, one seed after another on all
# cores, and ends at the first seed that breaks an invariant:
#
#   bin/odradek-simulate.sh FROM COUNT [BROKERS]    whole clusters of at most BROKERS brokers (5)
#   bin/odradek-simulate.sh --transactions FROM COUNT [BROKERS]
#                                                   the same with clients that work in transactions
#   bin/odradek-simulate.sh --groups FROM COUNT [BROKERS]
#                                                   the same with consumers in groups
#   bin/odradek-simulate.sh --shares FROM COUNT [BROKERS]
#                                                   the same with consumers in share groups
#   bin/odradek-simulate.sh --slow FROM COUNT       small clusters with a slow disk, follower or client, which must
#                                                   delay nothing else
#   bin/odradek-simulate.sh --quorum FROM COUNT     metadata quorums alone, which is faster
#   bin/odradek-simulate.sh --bugs                  searches for all planted bugs, each from its recorded seed on
#   bin/odradek-simulate.sh --bugs NAME...          searches for these
#   bin/odradek-simulate.sh --quorum --bugs ...     the same in quorums
#
# COUNT is a number of seeds, or a duration such as 90s, 10m or 2h.
# The last three are described in sim/planted-bugs.md.
#
# SIMULATE_OPTS=-Dtrace=true tells what happens in a seed, -Dall=true goes on after one that fails.
# See docs/internals/testing.md.
# Needs a build with tests compiled: mvn -q package -DskipTests
set -euo pipefail
# The home of Odradek, also when a symbolic link led here. CDPATH would lead cd elsewhere.
unset CDPATH
script=${BASH_SOURCE[0]}
while [ -L "$script" ]; do
  link=$(readlink "$script")
  [[ $link == /* ]] || link=$(cd -P "$(dirname "$script")" && pwd)/$link
  script=$link
done
[[ $script == */* ]] || script=./$script
. "${script%/*}/odradek-common.sh"
base_dir=$(odradek_home "$script")
cd "$base_dir"
source bin/odradek-jdk.sh
jdk=$(odradek_find_jdk 2>&1) || { echo "$jdk"; exit 1; }
module=broker
package=dev.odradek.broker.simulation
main=SimulateClusters
bugs=PlantedClusterBugsTest
case ${1:-} in
    --quorum)
        module=raft
        package=dev.odradek.raft.simulation
        main=SimulateQuorums
        bugs=PlantedQuorumBugsTest
        shift
        ;;
    --transactions | --groups | --shares | --slow)
        SIMULATE_OPTS="-D${1#--}=true ${SIMULATE_OPTS:-}"
        shift
        ;;
esac
if [ $# -lt 2 ] && [ "${1:-}" != --bugs ]; then
    sed -n '2,/^[^#]/s/^# \{0,1\}//p' bin/odradek-simulate.sh >&2
    exit 2
fi
classes=$module/target/test-classes
for each in base sim wire log raft groups broker; do
    classes+=:$each/target/classes
done
# The modules of the broker, and their test fixtures.
for each in broker/*/target/classes broker/*/target/test-classes; do
    [ ! -d "$each" ] || classes+=:$each
done
if [ ! -d "$module/target/test-classes" ] || [ ! -d broker/target/lib ]; then
    echo "There is no build yet: mvn -q package -DskipTests" >&2
    exit 1
fi
agent=()
if [ "$1" = --bugs ]; then
    shift
    main=$bugs
    set -- search "$@"
    printf 'Premain-Class: dev.odradek.sim.planted.Planting\nCan-Redefine-Classes: true\n' >"$module/target/planting.mf"
    "$jdk/bin/jar" --create --file "$module/target/planting.jar" \
        --manifest "$module/target/planting.mf"
    agent=("-javaagent:$module/target/planting.jar" -Djava.util.logging.config.file=/dev/null)
fi
# shellcheck disable=SC2086
exec "$jdk/bin/java" -XX:+UseSerialGC -Xmx2g --enable-native-access=ALL-UNNAMED \
    --add-opens=java.base/java.lang=ALL-UNNAMED \
    ${SIMULATE_OPTS:-} ${agent[@]+"${agent[@]}"} -cp "$classes:broker/target/lib/*" "$package.$main" "$@"
