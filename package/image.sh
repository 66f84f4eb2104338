#!/usr/bin/env bash
# image.sh [name:tag]: builds package/target/odradek-<version>-image.tar, a container image for `docker load`, `podman load`
# and other tools that read OCI archives. Runs in the unpacked archive, or in a clone after `mvn package`. Requires JDK 25 and
# Debian's apt. Uses no image registry.
#
# The layers, from least to most frequently changed: Debian packages, Java runtime, libraries, Odradek.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=bin/odradek-common.sh
. bin/odradek-common.sh
odradek_help_or_version . package/image.sh "$@"
# shellcheck source=bin/odradek-jdk.sh
. bin/odradek-jdk.sh

jdk=$(odradek_find_jdk)
package=.
[ -e VERSION ] || package=$(echo package/target/archive/odradek-*)
[ -e "$package/VERSION" ] || { echo "No package found: run mvn package first"; exit 1; }
read -r version commit <"$package/VERSION"
# All files of the package have the build's fixed time.
stamp=$(date -u -r "$package/VERSION" +%FT%TZ)
name=${1:-odradek:$version}
work=$PWD/package/target/image
architecture=$(dpkg --print-architecture)
odradek_machine "$jdk"
odradek_jdk_workaround "$jdk"
[ -z "$workaround" ] || echo "Warning: the image will contain the outdated JDK $jdk_version from $jdk, which is not known to have" \
  "the fix for CVE-2026-114938. Its JVMs will run with $workaround. Set JAVA_HOME to JDK 25.0.5.1 or a later update" >&2
mkdir -p "$work/layers"
# Builds share the work directory, so a second one waits for the first.
exec 9>"$work/lock"
flock 9

# pack <tar> <tree> <owner> <mode> <file>...: appends files from a directory tree to the tar file of a layer.
pack() {
  local tar=$1 tree=$2 owner=$3 mode=$4
  shift 4
  tar -C "$tree" --sort=name --format=gnu --mtime="$stamp" --numeric-owner --owner="$owner" --group=0 --mode="$mode" \
    -rf "$tar" "$@"
}

# begin_layer <name> <key>: returns 1 if the layer is up to date for the key. Otherwise clears it for a rebuild.
begin_layer() {
  tar=$work/layers/$1.tar
  [ -e "$tar.gz" ] && [ "$(cat "$tar.key" 2>/dev/null)" = "$2" ] && return 1
  echo "Building layer $1"
  rm -rf "${work:?}/$1" "$tar" "$tar".*
  mkdir -p "$work/$1"
  printf '%s\n' "$2" >"$tar.key.new"
}

# Compresses the finished layer in the background while the next one is built.
jobs=()
finish_layer() {
  compress "$tar" &
  jobs+=("$!")
}

compress() {
  sha256sum <"$1" | cut -c1-64 >"$1.id"
  gzip -n "$1"
  mv "$1.key.new" "$1.key"
}

# Debian's own JDK, unlike Temurin, links to libstdc++ and zlib dynamically.
packages=(base-files bash busybox libbsd0 libc-bin libc6 libgcc-s1 libmd0 libstdc++6 libtinfo6 netcat-openbsd zlib1g)
# This package has the license of libgcc, and its name depends on the Debian release.
packages+=("$(dpkg-query -W -f '${Depends}' libgcc-s1 | grep -o -m1 'gcc-[0-9]*-base')")
download() { (cd "$work/packages" && rm -f ./*.deb && apt-get download -qq "${packages[@]}") >"$work/apt.log" 2>&1; }
versions=$(apt-cache show --no-all-versions "${packages[@]}" 2>/dev/null | sed -n 's/^SHA256: //p' | sort) || true
if begin_layer debian "$versions $(ls package/image/usr/bin) $(cat package/image/etc/{passwd,group,nsswitch.conf})"; then
  root=$work/debian
  mkdir -p "$work/packages" "$root"/usr/{bin,sbin,lib,lib64} "$root"/{etc,home/appuser,root,tmp} "$root/var/lib/dpkg"
  for folder in bin sbin lib lib64; do ln -s "usr/$folder" "$root/$folder"; done
  # If the package lists are missing or outdated, root can update them and retry.
  download || { [ "$(id -u)" = 0 ] && apt-get update -qq >/dev/null && download; } ||
    { cat "$work/apt.log"; echo "Failed to download Debian's packages: run apt-get update as root"; exit 1; }
  for deb in "$work"/packages/*.deb; do
    dpkg-deb --fsys-tarfile "$deb" | tar -C "$root" -x --keep-directory-symlink --no-same-owner \
      --exclude='./usr/share/man' --exclude='./usr/share/locale' --exclude='./usr/share/info' --exclude='./usr/share/lintian' \
      --exclude='./usr/lib/*/gconv' --exclude='./lib/*/gconv'
    # Vulnerability scanners read the installed packages from this file.
    { dpkg-deb -f "$deb" && printf 'Status: install ok installed\n\n'; } >>"$root/var/lib/dpkg/status"
  done
  ln -sf bash "$root/usr/bin/sh"
  loader=$(echo "$root"/usr/lib64/ld-linux-*)
  for applet in $("$loader" --library-path "$(echo "$root"/usr/lib/*-linux-gnu)" "$root/bin/busybox" --list); do
    [ ! -e "package/image/usr/bin/$applet" ] || continue
    [ -e "$root/usr/bin/$applet" ] || [ -e "$root/usr/sbin/$applet" ] || ln -s busybox "$root/usr/bin/$applet"
  done
  cp package/image/etc/{passwd,group,nsswitch.conf} "$root/etc"
  pack "$tar" "$root" 0 u+rwX,go=rX --exclude=./tmp --exclude=./home/appuser .
  pack "$tar" "$root" 0 1777 ./tmp
  pack "$tar" "$root" 1000 750 ./home/appuser
  finish_layer
fi

# All modules that plug-ins and tools may need. Compilers, other languages and GUI tools are left out.
modules=java.se,jdk.charsets,jdk.crypto.cryptoki,jdk.crypto.ec,jdk.httpserver,jdk.jcmd,jdk.jdwp.agent,jdk.jfr,jdk.management
modules+=,jdk.management.agent,jdk.management.jfr,jdk.naming.dns,jdk.naming.rmi,jdk.net,jdk.security.auth
modules+=,jdk.security.jgss,jdk.unsupported,jdk.zipfs
java=$work/java/opt/java
if begin_layer java "$modules $workaround $(cat "$jdk/release")"; then
  mkdir -p "$work/java/opt"
  # The option is built into the runtime, so that it also applies if a container runs java without the scripts.
  "$jdk/bin/jlink" --add-modules "$modules" ${workaround:+"--add-options=$workaround"} --strip-debug --no-header-files \
    --no-man-pages --output "$java"
  # With Debian's JDK, jlink copies 700 MiB of native debug symbols in spite of --strip-debug.
  find "$java" -name '*.debuginfo' -delete
  # The AOT cache is valid only for a runtime with this modification time.
  find "$work/java" -exec touch -d "$stamp" {} +
  pack "$tar" "$work/java" 0 u+rwX,go=rX ./opt
  finish_layer
fi

home=opt/kafka
# Keep only this architecture's native libraries, and hard-link the jars that the broker and the tools share.
libraries=$(find "$package/libs" -name '*.jar' ! -name 'odradek-*' -printf '%P %s\n' | sort)
# The jars that this build creates change without changing their names.
libraries+=$(sha256sum "$package"/libs/*/lib/odradek-*.jar | cut -c1-64)
if begin_layer libraries "$libraries"; then
  tree=$work/libraries/$home/libs
  mkdir -p "$tree"/{broker,s3,schema,commands,tools}
  cp -Rp "$package"/libs/broker/{lib,native} "$tree/broker"
  cp -Rp "$package"/libs/s3/lib "$tree/s3"
  cp -Rp "$package"/libs/schema/lib "$tree/schema"
  cp -Rp "$package"/libs/commands/lib "$tree/commands"
  cp -Rp "$package"/libs/tools/{lib,connect,trogdor} "$tree/tools"
  cp -p "$package"/libs/*.jar "$tree"
  # shellcheck disable=SC2154 # odradek_machine sets it
  for native in "$tree"/broker/native/*; do
    case $native in */"$machine" | *_"${machine/aarch64/aarch_64}".so) ;; *) rm -r "$native" ;; esac
  done
  for jar in "$tree"/tools/lib/*.jar; do
    same=$tree/broker/lib/${jar##*/}
    if cmp -s "$jar" "$same"; then ln -f "$jar" "$same"; fi
  done
  pack "$tar" "$work/libraries" 0 u+rwX,go=rX ./opt
  finish_layer
fi

jars=$(sha256sum "$package"/libs/*/odradek-*.jar | cut -c1-64)
scripts=$(find package/image.sh package/image "$package"/{bin,config} -type f -exec sha256sum {} + | cut -c1-64 | sort | sha256sum)
if begin_layer odradek "$jars $scripts $modules $(cat "$jdk/release") $libraries"; then
  root=$work/odradek
  tree=$root/$home
  mkdir -p "$tree/logs" "$root"/{usr/bin,var/lib/kafka/data,bitnami/kafka/data,opt/bitnami,mnt/shared/config,etc/kafka/secrets}
  cp -Rp "$package"/{bin,config,LICENSE,*NOTICE*,VERSION} "$tree"
  cp -Rpl "$work/libraries/$home/libs" "$tree"
  for part in broker s3 schema commands tools; do cp -p "$package/libs/$part"/odradek-*.jar "$tree/libs/$part"; done
  cp -p "$package/libs/tools/libraries.txt" "$tree/libs/tools"
  # AOT caches are valid for one Java build only, so they are created again with the image's runtime.
  JAVA_HOME=$java "$tree/bin/odradek-build.sh"
  for cache in broker/odradek tools/tools; do
    [ -s "$tree/libs/$cache.aot" ] || { cat "$tree/libs/build.log"; exit 1; }
  done
  ! grep -s -A 40 '^A training run for' "$tree/libs/build.log" || exit 1
  cp -R package/image/etc/{kafka,confluent} "$root/etc"
  install package/image/usr/bin/* "$root/usr/bin"
  ln -s cub "$root/usr/bin/ub"
  ln -s ../kafka "$root/opt/bitnami/kafka"
  for script in "$tree"/bin/{kafka-*,connect-*,trogdor,odradek-{check,health,mirror,orphans,recover,restore,verify}}.sh; do
    script=${script##*/}
    ln -s "/$home/bin/$script" "$root/usr/bin/$script"
    ln -s "/$home/bin/$script" "$root/usr/bin/${script%.sh}"
  done
  mapfile -t files < <(cd "$root" && ls -d ./$home/{LICENSE,*NOTICE*,VERSION,bin} ./$home/libs/*/{odradek*,*.aot*,libraries.txt} | sort -u)
  pack "$tar" "$root" 0 u+rwX,go=rX "${files[@]}" ./usr/bin ./opt/bitnami
  # Directories that the node or the user writes to. Platforms that assign arbitrary user IDs put the user in the root group.
  pack "$tar" "$root" 1000 ug+rwX,o=rX --no-recursion ./$home ./$home/libs
  pack "$tar" "$root" 1000 ug+rwX,o=rX ./$home/{config,logs} ./etc/{kafka,confluent} ./var/lib/kafka ./bitnami ./mnt/shared/config
  # A new volume gets the owner of the directory that it covers, and otherwise belongs to root.
  mkdir -p "$root"/tmp/{kafka-logs,kraft-combined-logs}
  pack "$tar" "$root" 0 1777 --no-recursion ./tmp
  pack "$tar" "$root" 1000 777 ./tmp/{kafka-logs,kraft-combined-logs}
  finish_layer
fi

for job in ${jobs[@]+"${jobs[@]}"}; do wait "$job"; done

# Write an OCI archive that also has the manifest.json that `docker load` reads.
archive=$work/archive
rm -rf "$archive"
mkdir -p "$archive/blobs/sha256"

# blob <file>: adds a file to the archive's blobs, and sets `id` and `size`.
blob() {
  id=$(sha256sum <"$1" | cut -c1-64)
  size=$(stat -c %s "$1")
  ln -f "$1" "$archive/blobs/sha256/$id"
}

layers=() ids=() blobs=()
for part in debian java libraries odradek; do
  blob "$work/layers/$part.tar.gz"
  layers+=("{\"mediaType\":\"application/vnd.oci.image.layer.v1.tar+gzip\",\"digest\":\"sha256:$id\",\"size\":$size}")
  ids+=("\"sha256:$(cat "$work/layers/$part.tar.id")\"")
  blobs+=("\"blobs/sha256/$id\"")
done
list() { local IFS=,; echo "$*"; }

# A user's own health check inherits these values, so the timeout and the number of retries keep Docker's defaults.
second=1000000000
cat >"$work/config.json" <<END
{"created":"$stamp","architecture":"$architecture","os":"linux",
 "config":{
  "User":"1000","Cmd":["/etc/kafka/docker/run"],"WorkingDir":"/","ExposedPorts":{"9092/tcp":{}},
  "Env":["PATH=/usr/sbin:/usr/bin:/opt/java/bin","JAVA_HOME=/opt/java","LC_ALL=C.UTF-8"],
  "Healthcheck":{"Test":["CMD","/etc/kafka/docker/healthcheck"],"Interval":$((10 * second)),
   "StartPeriod":$((300 * second)),"StartInterval":$second},
  "Volumes":{"/etc/kafka/secrets":{},"/var/lib/kafka/data":{},"/mnt/shared/config":{}},
  "Labels":{"org.opencontainers.image.title":"Odradek","org.opencontainers.image.version":"$version",
   "org.opencontainers.image.revision":"$commit","org.opencontainers.image.licenses":"Apache-2.0"}},
 "rootfs":{"type":"layers","diff_ids":[$(list "${ids[@]}")]}}
END
blob "$work/config.json"
printf '[{"Config":"blobs/sha256/%s","RepoTags":["%s"],"Layers":[%s]}]' "$id" "$name" "$(list "${blobs[@]}")" >"$archive/manifest.json"
cat >"$work/manifest.json" <<END
{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json",
 "config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":"sha256:$id","size":$size},
 "layers":[$(list "${layers[@]}")]}
END
blob "$work/manifest.json"
cat >"$archive/index.json" <<END
{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[
 {"mediaType":"application/vnd.oci.image.manifest.v1+json","digest":"sha256:$id","size":$size,
  "annotations":{"org.opencontainers.image.ref.name":"${name##*:}","io.containerd.image.name":"docker.io/library/$name"}}]}
END
echo '{"imageLayoutVersion":"1.0.0"}' >"$archive/oci-layout"

image=package/target/odradek-$version-image.tar
tar -C "$archive" --sort=name --mtime="$stamp" --owner=0 --group=0 --numeric-owner -cf "$image.new" .
mv "$image.new" "$image"
rm -r "$archive"
echo "$image: $name, $(($(stat -c %s "$image") >> 20)) MiB"
