#!/usr/bin/env bash
# lay-out.sh <version> <time>: creates the directory trees of both packages, package/target/archive and package/target/debian,
# from the built modules. <time> is the modification time of all packaged files. The AOT caches are valid only for jars with
# that time. If the variable SBOM names a CycloneDX file, the packages get third-party notices.
set -euo pipefail
cd "$(dirname "$0")/.."
version=$1
home=$PWD/package/target/archive/odradek-$version
debian=$PWD/package/target/debian

# The packages of an earlier version would remain beside the new ones.
rm -rf package/target/archive "$debian" package/target/odradek*.{tgz,tar,deb,changes}
mkdir -p "$home"/{bin,config,libs/broker,libs/s3,libs/schema,libs/commands,libs/tools}

# The simulation and benchmark scripts need the sources, so they are not packaged.
for script in bin/*; do
  case $script in */odradek-benchmark.sh | */odradek-microbenchmark.sh | */odradek-simulate.sh) ;; *) cp -p "$script" "$home/bin" ;; esac
done
cp config/* "$home/config"
cp -R LICENSE NOTICE README.md CHANGELOG.md SECURITY.md CONTRIBUTING.md docs "$home"
# These keep their paths, so that the manual's commands and links work in an installation too.
mkdir "$home/package"
cp -RL package/{compose,helm,monitoring,image} "$home/package"
cp -p package/{image,image-in-docker}.sh "$home/package"
package/copy-version.sh "$version" "$home"
echo "$version $(cat broker/target/classes/dev/odradek/broker/commit)" >"$home/VERSION"
cp broker/target/odradek-broker-"$version".jar "$home/libs/broker"
cp -R broker/target/lib broker/target/native "$home/libs/broker"
rm -rf "$home/libs/broker/native/unpacked"
cp -R broker/s3/target/odradek-broker-s3-"$version".jar broker/s3/target/lib "$home/libs/s3"
cp -R broker/schema/target/odradek-broker-schema-"$version".jar broker/schema/target/lib "$home/libs/schema"
cp -R commands/target/odradek-commands-"$version".jar commands/target/lib "$home/libs/commands"
cp tools/target/odradek-tools-"$version".jar tools/target/libraries.txt "$home/libs/tools"
cp -R tools/target/{lib,connect,trogdor} "$home/libs/tools"
cp tools/target/plugins/*.jar "$home/libs"
if [ -n "${SBOM:-}" ]; then
  (
    source bin/odradek-jdk.sh
    jdk=$(odradek_find_jdk)
    odradek_jdk_workaround "$jdk"
    "$jdk/bin/java" ${workaround:+"$workaround"} -cp package/target/classes dev.odradek.packaging.ThirdPartyNotices "$SBOM" \
      "$home/libs" package/licenses
  ) >"$home/THIRD-PARTY-NOTICES"
fi

stamp=${2//[-:TZ]/}
find "$home" -exec env TZ=UTC touch -t "${stamp:0:12}.${stamp:12:2}" {} +
"$home/bin/odradek-build.sh"
rm -f "$home/libs/build.lock"

mkdir -p "$debian"/{usr/share/doc/odradek,usr/lib,usr/bin,usr/lib/systemd/system,etc/odradek}
cp -Rp "$home" "$debian/usr/lib/odradek"
# The image is built from the archive's layout.
rm -r "$debian"/usr/lib/odradek/package/image*
mv "$debian"/usr/lib/odradek/{*.md,docs,package} "$debian/usr/share/doc/odradek"
mv "$debian"/usr/lib/odradek/config/* "$debian/etc/odradek"
rmdir "$debian/usr/lib/odradek/config"
ln -s /etc/odradek "$debian/usr/lib/odradek/config"
sed -i.old 's|^log.dirs=.*|log.dirs=/var/lib/odradek/data|; /^# The log directories/s/\. .*/./' "$debian/etc/odradek/server.properties"
rm "$debian/etc/odradek/server.properties.old"
for script in "$home"/bin/{kafka-*,connect-*,trogdor,odradek-{check,health,mirror,orphans,recover,restore,verify}}.sh; do
  ln -s "../lib/odradek/bin/${script##*/}" "$debian/usr/bin"
done
cp package/debian/odradek.service "$debian/usr/lib/systemd/system"
tar -C "$debian" -cf "$debian.tar" etc usr
