# Sourced by the benchmark scripts, which set base_dir, jdk and target first.
#
#   run_maven <description> <log> <mvn arguments>   runs Maven with its output in target/<log>.log; on failure, prints one
#                                                   line and exits
#   build_benchmarks                                builds the benchmarks and the broker if a source file has changed, so
#                                                   that the current sources are measured
#   fetch_kafka                                     sets `version` to the Apache Kafka version, and downloads its broker to
#                                                   target/kafka-<version>

run_maven() {
  local what=$1 log=$target/$2.log error
  shift 2
  echo "$what"
  odradek_jdk_workaround "$jdk"
  (cd "$base_dir" && JAVA_HOME=$jdk MAVEN_OPTS="$workaround ${MAVEN_OPTS:-}" mvn -B -ntp "$@") >"$log" 2>&1 || {
    error=$(grep -m1 '^\[ERROR\]' "$log" || tail -1 "$log")
    echo "$what failed: ${error:0:200}; see $log"
    exit 1
  }
}

build_benchmarks() {
  local stamp=$target/built
  mkdir -p "$target"
  if ! [ -e "$stamp" ] || [ -n "$(odradek_newer_source "$stamp")" ]; then
    touch "$stamp.part"
    run_maven "Building the benchmarks" build -Dmaven.test.skip=true '-P!after-the-product' -pl benchmarks,commands -am package
    mv "$stamp.part" "$stamp"
  fi
}

fetch_kafka() {
  version=$(sed -n 's/.*<kafka.version>\(.*\)<\/kafka.version>.*/\1/p' "$base_dir/pom.xml")
  [ -d "$target/kafka-$version" ] && return
  mkdir -p "$target"
  run_maven "Downloading Apache Kafka $version" fetch -f compat-tests/kafka/pom.xml -Dkafka.version="$version" \
    dependency:copy-dependencies -DoutputDirectory="$target/kafka-$version.part"
  mv "$target/kafka-$version.part" "$target/kafka-$version"
}

# Prints a source file that is newer than file $1, if there is one.
odradek_newer_source() {
  find "$base_dir" \( -name target -o -name .git \) -prune -o \
    \( -path '*/src/*' -o -name pom.xml \) -newer "$1" -print -quit
}
