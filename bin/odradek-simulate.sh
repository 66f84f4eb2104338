#!/usr/bin/env bash
# Runs the production code in simulated clusters with random faults. Runs consecutive seeds on all cores, and stops at the
# first seed that violates an invariant.
#
#   bin/odradek-simulate.sh FROM COUNT [BROKERS]    short runs with one or two features, in which faults follow events;
#                                                   at most BROKERS brokers (default: 5)
#   bin/odradek-simulate.sh --all FROM COUNT        long runs with any combination of the features below
#   bin/odradek-simulate.sh --plain FROM COUNT [BROKERS]
#                                                   long runs with only producers, consumers and an operator
#   bin/odradek-simulate.sh --transactions FROM COUNT [BROKERS]
#                                                   short for --plain --with TRANSACTIONS
#   bin/odradek-simulate.sh --groups FROM COUNT [BROKERS]
#                                                   short for --plain --with GROUPS
#   bin/odradek-simulate.sh --shares FROM COUNT [BROKERS]
#                                                   long runs with share groups
#   bin/odradek-simulate.sh --coordinators FROM COUNT
#                                                   short runs in which the clients of coordinators stall and are
#                                                   replaced often
#   bin/odradek-simulate.sh --upgrades FROM COUNT [BROKERS]
#                                                   long runs with nodes of an older Kafka release, which are replaced
#   bin/odradek-simulate.sh --slow FROM COUNT       small clusters with a slow disk, follower or client, which must
#                                                   delay nothing else
#   bin/odradek-simulate.sh --pipeline FROM COUNT   small clusters with quotas, greedy clients and late responses
#   bin/odradek-simulate.sh --compaction FROM COUNT small clusters with a compacted topic
#   bin/odradek-simulate.sh --registry FROM COUNT   short for --with REGISTRY: brokers write to the schema registry
#   bin/odradek-simulate.sh --legacy FROM COUNT     short for --with LEGACY_CLIENTS: old producers and consumers
#   bin/odradek-simulate.sh --mirror FROM COUNT     a mirror of another cluster, and its stop
#   bin/odradek-simulate.sh --losses FROM COUNT     short runs with frequent faults, lost disks and damage
#   bin/odradek-simulate.sh --damage FROM COUNT     short for --with SCRUB: running brokers must repair damage
#   bin/odradek-simulate.sh --tiering FROM COUNT    small clusters with tiered topics and a faulty object store
#   bin/odradek-simulate.sh --impairments FROM COUNT
#                                                   one lasting fault that the balancer must handle in time
#   bin/odradek-simulate.sh --balancer FROM COUNT   small clusters with the balancer on, racks, finite disks, and
#                                                   machines that join or never return
#   bin/odradek-simulate.sh --quorum FROM COUNT     only the metadata quorum, which is faster
#   bin/odradek-simulate.sh --bugs                  searches for all planted bugs
#   bin/odradek-simulate.sh --bugs NAME...          searches for the named bugs
#   bin/odradek-simulate.sh --quorum --bugs ...     the same for the metadata quorum
#
# FROM is the first seed. COUNT is a number of seeds, or a duration such as 90s, 10m or 2h.
# The last three forms are described in sim/planted-bugs.md.
#
# Options for clusters, before FROM:
#   --with A,B       adds ingredients to each seed: traits, moments to strike at, or settings as name=value
#   --only A,B       leaves out all other ingredients, including kinds of fault; a failed seed is shrunk to such a list
#   --min-faults N   fails unless at least N faults have followed each moment
#
# SIMULATE_OPTS=-Dtrace=true prints the events of a seed; -Dall=true continues after a failed seed; -Dshrink=N spends
# up to N runs on shrinking a failed seed (default: 150, or 0 for a single seed).
# See docs/internals/testing.md.
# Requires a build with compiled tests: mvn -q package -DskipTests
set -euo pipefail
# Find the installation directory, following symbolic links. CDPATH is unset because it would redirect cd.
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
odradek_help_or_version "$base_dir" "$script" "$@"
cd "$base_dir"
source bin/odradek-jdk.sh
jdk=$(odradek_find_jdk 2>&1) || { echo "$jdk"; exit 1; }
module=cluster-simulation
package=dev.odradek.broker.simulation
main=sweep.SimulateClusters
bugs=planted.PlantedClusterBugsTest
preset=default
with=
case ${1:-} in
    --quorum)
        module=raft
        package=dev.odradek.raft.simulation
        main=SimulateQuorums
        bugs=PlantedQuorumBugsTest
        shift
        ;;
    --all | --plain | --shares | --coordinators | --upgrades | --slow | --pipeline | --compaction | --mirror | --losses | --tiering | --balancer | --impairments)
        preset=${1#--}
        shift
        ;;
    --transactions) preset=plain with=TRANSACTIONS && shift ;;
    --groups) preset=plain with=GROUPS && shift ;;
    --registry) with=REGISTRY && shift ;;
    --legacy) with=LEGACY_CLIENTS && shift ;;
    --damage) with=SCRUB && shift ;;
esac
SIMULATE_OPTS="-Dpreset=$preset ${SIMULATE_OPTS:-}"
options=()
while [[ $# -ge 2 && $module = cluster-simulation && $1 =~ ^--(with|only|min-faults)$ ]]; do
    name=${1#--}
    if [ "$name" = with ]; then with+=,$2; else options+=("-D${name/-/.}=$2"); fi
    shift 2
done
[ -z "$with" ] || options+=("-Dwith=$with")
if [[ ${1:-} != --bugs && ($# -lt 2 || $1 = --*) ]]; then
    odradek_usage bin/odradek-simulate.sh >&2
    exit 2
fi
classes=$module/target/test-classes
for each in base sim wire log raft groups broker commands/mirror; do
    classes+=:$each/target/classes
done
# The modules of the broker, and their test fixtures.
for each in broker/*/target/classes broker/{.,*}/target/test-classes; do
    [ ! -d "$each" ] || classes+=:$each
done
if [ ! -d "$module/target/test-classes" ] || [ ! -d broker/target/lib ]; then
    echo "Odradek is not built yet. Run: mvn -q package -DskipTests" >&2
    exit 1
fi
jvm=(-XX:+UseSerialGC -Xms512m -Xmx2g -XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=240m -XX:+UseCompactObjectHeaders)
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
    jvm+=(-XX:+UseTransparentHugePages)
fi
# In a short run, the optimizing compiler costs more time than it saves. In a long one, less inlining makes it finish sooner.
if [[ ${2:-} =~ ^([0-9]{1,2}s?|1m)$ ]]; then
    jvm+=(-XX:TieredStopAtLevel=1)
else
    jvm+=(-XX:MaxInlineLevel=6 -XX:FreqInlineSize=120 -XX:InlineSmallCode=1200)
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
odradek_jdk_workaround "$jdk"
# shellcheck disable=SC2086
exec "$jdk/bin/java" ${workaround:+"$workaround"} ${jvm[@]+"${jvm[@]}"} --enable-native-access=ALL-UNNAMED \
    --add-opens=java.base/java.lang=ALL-UNNAMED \
    ${SIMULATE_OPTS:-} ${options[@]+"${options[@]}"} ${agent[@]+"${agent[@]}"} -cp "$classes:broker/target/lib/*" "$package.$main" "$@"
