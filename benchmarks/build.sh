# Sourced by the scripts in bin/ that measure; they have set base_dir, jdk and target.
#
#   quietly <what> <log> <arguments of mvn>   runs Maven with its log in target/<log>.log; one line, and the end, when it fails
#   build_benchmarks                          builds them, and the broker, unless that was done since a source changed: what
#                                             is measured is what the sources say now
#   fetch_kafka                               sets version to Apache Kafka's, and brings its broker to kafka-<version> in target

quietly() {
  local what=$1 log=$target/$2.log error
  shift 2
  echo "$what"
  (cd "$base_dir" && JAVA_HOME=$jdk mvn -B -ntp "$@") >"$log" 2>&1 || {
    error=$(grep -m1 '^\[ERROR\]' "$log" || tail -1 "$log")
    echo "$what failed: ${error:0:200}; the whole log is in $log"
    exit 1
  }
}

build_benchmarks() {
  local stamp=$target/built
  mkdir -p "$target"
  if ! [ -e "$stamp" ] || [ -n "$(odradek_newer_source "$stamp")" ]; then
    touch "$stamp.part"
    quietly "building the benchmarks" build -Dmaven.test.skip=true '-P!after-the-product' -pl benchmarks -am package
    mv "$stamp.part" "$stamp"
  fi
}

fetch_kafka() {
  version=$(sed -n 's/.*<kafka.version>\(.*\)<\/kafka.version>.*/\1/p' "$base_dir/pom.xml")
  [ -d "$target/kafka-$version" ] && return
  mkdir -p "$target"
  quietly "fetching Apache Kafka $version" fetch -f benchmarks/kafka/pom.xml -Dkafka.version="$version" \
    org.apache.maven.plugins:maven-dependency-plugin:3.10.0:copy-dependencies -DoutputDirectory="$target/kafka-$version.part"
  mv "$target/kafka-$version.part" "$target/kafka-$version"
}

# Prints one of the sources that changed since a file did.
odradek_newer_source() {
  find "$base_dir" \( -name target -o -name .git \) -prune -o \
    \( -path '*/src/*' -o -name pom.xml \) -newer "$1" -print -quit
}
