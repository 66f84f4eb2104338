#!/usr/bin/env bash
# image.sh [rounds]: compares the startup of the container image with that of Apache Kafka on the same Debian packages and
# Java runtime, and prints the medians. Kafka starts as in the apache/kafka image: one JVM writes the configuration and
# formats, and a second runs the broker, each with its CDS archive. Requires a Docker engine and the output of `mvn -Pimage
# package`.
set -euo pipefail
base_dir=$(cd "$(dirname "$0")/.." && pwd)
target=$base_dir/benchmarks/target
. "$base_dir/bin/odradek-jdk.sh"
. "$base_dir/benchmarks/build.sh"
jdk=$(odradek_find_jdk)
fetch_kafka

odradek=$(docker load -qi "$base_dir"/package/target/odradek-*-image.tar)
odradek=${odradek#Loaded image: }
kafka=odradek-benchmark/kafka:$version
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R "$target/kafka-$version" "$work/jars"
cp "$base_dir"/config/{log4j2,tools-log4j2}.yaml "$base_dir/package/image/etc/kafka/docker/server.properties" "$work"
cat >"$work/start" <<'END'
#!/usr/bin/env bash
set -e
jvm=(java -Xmx1G -server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35
  -XX:+ExplicitGCInvokesConcurrent -Djava.awt.headless=true -Dkafka.logs.dir=/tmp/logs
  -Dlog4j2.configurationFile=file:/kafka/log4j2.yaml -cp '/kafka/jars/*')
archive=SharedArchiveFile
[ "${1:-}" != train ] || archive=ArchiveClassesAtExit
"${jvm[@]}" -XX:$archive=/kafka/storage.jsa kafka.docker.KafkaDockerWrapper setup \
  --default-configs-dir /kafka --mounted-configs-dir /mnt/shared/config --final-configs-dir /kafka/final >/tmp/setup
exec "${jvm[@]}" -Xms1G -XX:$archive=/kafka/kafka.jsa kafka.Kafka /kafka/final/server.properties
END
cat >"$work/Dockerfile" <<END
FROM $odradek
USER root
COPY . /kafka
ENV CLUSTER_ID=5L6g3nShT-eMCtK--X86sw
RUN mkdir /kafka/final && touch /kafka/final/server.properties && chmod +x /kafka/start && java -Xshare:dump >/dev/null
CMD ["/kafka/start"]
END
DOCKER_BUILDKIT=0 docker build -q --network=none -t "$kafka" "$work" >/dev/null 2>&1

line="Transitioning from RECOVERY to RUNNING"
await() { grep -q -m 1 "$line" < <(timeout 60 docker logs -f "$1" 2>&1); }

# A JVM writes its CDS archive on exit. The formatted log directory is in /tmp, and is not kept.
training=$(docker run -d --tmpfs /tmp:exec "$kafka" /kafka/start train)
await "$training"
docker stop -t 60 "$training" >/dev/null
docker commit -c 'CMD ["/kafka/start"]' "$training" "$kafka" >/dev/null
docker rm "$training" >/dev/null

# Sets `ms` to the time from `docker run` to the log line that Testcontainers waits for, and `kib` to the node's resident
# memory 5 seconds later.
start() {
  local begin container
  begin=$(date +%s%N)
  container=$(docker run -d "$1")
  await "$container"
  ms=$((($(date +%s%N) - begin) / 1000000))
  sleep 5
  kib=$(docker exec "$container" sed -n 's/^VmRSS:[^0-9]*\([0-9]*\).*/\1/p' /proc/1/status)
  docker rm -f "$container" >/dev/null
}

median() { sort -n | sed -n "$(((rounds + 1) / 2))p"; }

rounds=${1:-5}
for ((round = 0; round < rounds; round++)); do
  for image in "$odradek" "$kafka"; do
    start "$image"
    echo "$ms" >>"$work/${image%%[:/]*}.ms"
    echo "$kib" >>"$work/${image%%[:/]*}.kib"
  done
done
for image in "$odradek" "$kafka"; do
  name=${image%%[:/]*}
  echo "$image: ready after $(median <"$work/$name.ms") ms, then $(($(median <"$work/$name.kib") / 1024)) MiB"
done
