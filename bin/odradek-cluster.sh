#!/usr/bin/env bash
# A cluster of three nodes on this machine, to try things out.
#
#   odradek-cluster.sh [start] [directory]   formats what is new, starts what does not run, prints the addresses
#   odradek-cluster.sh stop [directory]      stops the nodes; what they hold stays
#   odradek-cluster.sh status [directory]    says which nodes run; returns 3 unless all do
#
# The directory, cluster/ beside bin/ unless another is named (or in ~/.local/share/odradek where nothing can be written
# there), holds a folder for each node: its properties, its data, its output, and while it runs its process id. Node n
# serves clients at 127.0.0.1:909n. ODRADEK_CLUSTER_PORT=9191 makes a new cluster serve 9191 to 9193 instead; brokers and
# controllers take the ports 10 and 20 above. JMX_PORT and JAVA_DEBUG_PORT are those of node 1, and the next two follow; so
# they do for a port in KAFKA_OPTS and its like on which a debugger, JMX, the Prometheus exporter or Jolokia listens.

# The home of Odradek, also when a symbolic link led here. CDPATH would lead cd elsewhere.
unset CDPATH
script=${BASH_SOURCE[0]}
while [ -L "$script" ]; do
  link=$(readlink "$script")
  [[ $link == /* ]] || link=$(cd -P "$(dirname "$script")" && pwd)/$link
  script=$link
done
[[ $script == */* ]] || script=./$script
# shellcheck source=bin/odradek-common.sh
. "${script%/*}/odradek-common.sh"
base_dir=$(odradek_home "$script")

nodes="1 2 3"
port=${ODRADEK_CLUSTER_PORT:-9091}
patience_s=120
# Three share the machine.
export ODRADEK_DEFAULT_HEAP="-Xms64m -Xmx384m -XX:NewSize=12m -XX:MaxDirectMemorySize=384m"

command=start
case ${1:-} in
  start | stop | status) command=$1; shift ;;
  -*) sed -n '2,/^$/s/^# \{0,1\}//p' "$0"; exit 1 ;;
esac
dir=${1:-}
if [ -z "$dir" ]; then
  odradek_folder "$base_dir" cluster "${command#start}"
  dir=$folder
fi
# This script and its folder as they can be pasted into a shell.
me=$(printf %q "$0")
where=${1:+ $(printf %q "$1")}
# A cluster keeps the ports that it was made with: its controllers know each other by them.
[ -s "$dir/formatted" ] && port=$(cat "$dir/formatted")

# A node's listeners: clients, then brokers, then controllers, ten ports apart.
clients() { echo "127.0.0.1:$((port + $1 - 1))"; }
brokers() { echo "127.0.0.1:$((port + $1 + 9))"; }
controllers() { echo "127.0.0.1:$((port + $1 + 19))"; }

# What a function says of every node, with commas between.
each() {
  local n all=
  for n in $nodes; do all=${all:+$all,}$("$1" "$n"); done
  echo "$all"
}

# Whether a node runs; sets `pid`. The number of a process that is gone may be another's by now. The file is compared, not its
# name, for the node may have been started through a link.
runs() {
  local command
  pid=$(cat "$dir/node-$1/pid" 2>/dev/null) && command=$(odradek_processes "$pid") || return 1
  # Until the script has become the node, the name of the file follows that of a script.
  command=${command##* kafka.Kafka }
  [ "${command##*kafka-server-start.sh }" -ef "$dir/node-$1/server.properties" ]
}

# Where a node keeps its data, as its properties say it. They are read as ISO 8859-1, and a comma ends a name: in a folder whose
# name has more than that allows, it is named as seen from the folder of the node, which runs there.
data() {
  local LC_ALL=C
  case $dir in
    *[!\ -~]* | *[,\\\$]*) echo data ;;
    *) echo "$dir/node-$1/data" ;;
  esac
}

# Goes where a node runs: where this script was called, unless its data is named otherwise.
enter() {
  ! grep -q '^log\.dirs=data$' "$dir/node-$1/server.properties" || cd "$dir/node-$1" || exit 1
}

# A port, or host:port, of node 1 as another node has it. Port 0 is any that is free.
port_of() {
  local port=${2##*:}
  case $port in
    0 | '' | *[!0-9]*) echo "$2" ;;
    *) echo "${2%"$port"}$((10#$port + $1 - 1))" ;;
  esac
}

# Options of the JVM as a node has them: whatever listens on a port does so on one of its own.
options_of() {
  local n=$1 option listens all=
  shift
  # Split by the caller, at blanks.
  for option; do
    case $option in
      -agentlib:jdwp=*server=y* | -Xrunjdwp:*server=y*) listens='^(.*[=:,]address=)([^,]+)(.*)$' ;;
      -Dcom.sun.management.jmxremote.port=* | -Dcom.sun.management.jmxremote.rmi.port=*) listens='^([^=]*=)([0-9]+)()$' ;;
      -javaagent:*jolokia*) listens='^(.*[=,]port=)([0-9]+)(.*)$' ;;
      -javaagent:*prometheus*) listens='^([^=]*=)(.*[0-9])(:[^:]*)$' ;;
      *) listens= ;;
    esac
    if [ -n "$listens" ] && [[ $option =~ $listens ]]; then
      option=${BASH_REMATCH[1]}$(port_of "$n" "${BASH_REMATCH[2]}")${BASH_REMATCH[3]}
    fi
    all+=" $option"
  done
  echo "${all# }"
}

properties() {
  cat <<END
process.roles=broker,controller
node.id=$1
controller.quorum.bootstrap.servers=$(each controllers)
listeners=PLAINTEXT://$(clients "$1"),BROKERS://$(brokers "$1"),CONTROLLER://$(controllers "$1")
inter.broker.listener.name=BROKERS
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT
log.dirs=$(data "$1")
default.replication.factor=3
min.insync.replicas=2
offsets.topic.replication.factor=3
transaction.state.log.replication.factor=3
transaction.state.log.min.isr=2
share.coordinator.state.topic.replication.factor=3
share.coordinator.state.topic.min.isr=2
END
}

# As `kafka-storage.sh random-uuid` makes them; one that begins with a dash would be taken for an option.
random_uuid() {
  local id=-
  while [[ $id == -* ]]; do id=$(head -c 16 /dev/urandom | base64 | tr '+/' '-_' | tr -d '='); done
  echo "$id"
}

# Whether nobody listens where a node wants to.
is_free() {
  local address
  for address in "$(clients "$1")" "$(brokers "$1")" "$(controllers "$1")"; do
    if (exec 3<>"/dev/tcp/${address/://}") 2>/dev/null; then
      echo "$address is taken, which node $1 needs: stop who listens there, or make a cluster elsewhere with" \
        "ODRADEK_CLUSTER_PORT=$((port + 100)) and a new directory"
      return 1
    fi
  done
}

format() {
  local n id voters='' formatting=''
  "$base_dir/bin/odradek-build.sh" || return 1
  echo "formatting three nodes in $dir"
  id=$(random_uuid)
  for n in $nodes; do
    mkdir -p "$dir/node-$n" || return 1
    # A format that was interrupted has left another cluster's id, and nothing else: no node has run yet.
    rm -rf "$dir/node-$n/data"
    properties "$n" >"$dir/node-$n/server.properties"
    voters=${voters:+$voters,}$n@$(controllers "$n"):$(random_uuid)
  done
  for n in $nodes; do
    (
      enter "$n"
      exec "$base_dir/bin/kafka-storage.sh" format -t "$id" --initial-controllers "$voters" \
        -c "$dir/node-$n/server.properties"
    ) >"$dir/node-$n/format.out" 2>&1 &
    formatting="$formatting $!"
  done
  for n in $nodes; do
    # shellcheck disable=SC2086
    set -- $formatting
    wait "${!n}" || { cat "$dir/node-$n/format.out"; return 1; }
  done
  echo "$port" >"$dir/formatted"
}

start() {
  local n new='' end=$((SECONDS + patience_s))
  mkdir -p "$dir" && dir=$(cd "$dir" && pwd) || exit 1
  for n in $nodes; do
    runs "$n" && continue
    is_free "$n" || exit 1
    new="$new $n"
  done
  [ -n "$new" ] || { echo "all three nodes run already and serve $(each clients)"; exit 0; }
  [ -e "$dir/formatted" ] || format || exit 1
  for n in $new; do
    (
      trap '' HUP
      export LOG_DIR=$dir/node-$n
      # Each listens on ports of its own, also for those who watch it.
      JAVA_DEBUG_PORT=${JAVA_DEBUG_PORT:-5005}
      for variable in JMX_PORT JAVA_DEBUG_PORT; do
        [ -z "${!variable:-}" ] || export "$variable=$(port_of "$n" "${!variable}")"
      done
      for variable in KAFKA_OPTS KAFKA_JMX_OPTS KAFKA_JVM_PERFORMANCE_OPTS JAVA_DEBUG_OPTS; do
        # shellcheck disable=SC2086
        [ -z "${!variable:-}" ] || export "$variable=$(options_of "$n" ${!variable})"
      done
      enter "$n"
      exec "$base_dir/bin/kafka-server-start.sh" "$dir/node-$n/server.properties"
    ) >"$dir/node-$n/server.out" 2>&1 </dev/null &
    echo $! >"$dir/node-$n/pid"
  done
  until serve "$new"; do
    for n in $new; do
      if ! kill -0 "$(cat "$dir/node-$n/pid")" 2>/dev/null || [ $SECONDS -gt $end ]; then
        echo "node $n does not start; the end of $dir/node-$n/server.out:"
        tail -5 "$dir/node-$n/server.out"
        exit 1
      fi
    done
    sleep 0.1
  done
  echo "three nodes serve $(each clients)"
  echo "try: kill -9 $(cat "$dir/node-1/pid") while a client writes; the others go on, and '$me start$where' brings node 1 back"
  echo "stop them with: $me stop$where"
}

# Whether all the nodes named have said that they serve.
serve() {
  local n
  for n in $1; do
    grep -q "Kafka Server started" "$dir/node-$n/server.out" || return 1
  done
}

# Ends with a status where there is no cluster.
must_exist() {
  [ -d "$dir" ] || { echo "no cluster in $dir"; exit "$1"; }
  dir=$(cd "$dir" && pwd)
}

stop() {
  local n end=$((SECONDS + patience_s)) stopped=
  must_exist 1
  for n in $nodes; do
    runs "$n" && kill "$pid" && stopped="$stopped $n"
  done
  for n in $stopped; do
    while runs "$n"; do
      [ $SECONDS -le $end ] || { echo "node $n does not end, it is process $pid"; exit 1; }
      sleep 0.1
    done
    rm -f "$dir/node-$n/pid"
  done
  echo "stopped:${stopped:- none ran}"
}

status() {
  local n missing=0
  must_exist 3
  for n in $nodes; do
    if runs "$n"; then echo "node $n serves $(clients "$n"), process $pid"; else echo "node $n does not run"; missing=3; fi
  done
  exit $missing
}

"$command" "$@"
