<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.odradek</groupId>
    <artifactId>odradek</artifactId>
    <version>0.1.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>odradek-broker</artifactId>
  <name>Odradek broker: network, handlers, operations</name>

  <properties>
    <test.jvm.args>-Xmx1g -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED -Djava.util.logging.config.file="${project.basedir}/src/test/resources/logging.properties"</test.jvm.args>
    <!-- Those for which every codec has a library. -->
    <native.machines>**/linux/amd64/*.so,**/linux/aarch64/*.so,**/linux/ppc64le/*.so,**/linux/riscv64/*.so,**/linux/s390x/*.so,**/Linux/x86_64/*.so,**/Linux/x86_64-musl/*.so,**/Linux/aarch64/*.so,**/Linux/ppc64le/*.so,**/Linux/riscv64/*.so,**/Linux/s390x/*.so</native.machines>
    <!-- Later ones in Maven Central take an object of a JSON answer for an element (CVE-2026-22028). -->
    <preact.version>10.26.4</preact.version>
  </properties>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-base</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-wire</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-log</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-raft</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-groups</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-unix-common</artifactId></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier><scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier><scope>runtime</scope>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <!-- Each brings those of all machines with it, unless they are excluded. -->
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId>
      <classifier>linux-x86_64</classifier><scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId>
      <classifier>linux-aarch_64</classifier><scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId></dependency>
    <dependency><groupId>net.sourceforge.argparse4j</groupId><artifactId>argparse4j</artifactId></dependency>
    <!-- The interfaces of users' classes. They are not shipped with the broker, but with Kafka's tools. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server</artifactId><version>${kafka.version}</version><scope>provided</scope></dependency>
    <!-- What Kafka's reporters of metrics get: its broker counts with the first, and names an interface of theirs in the second. -->
    <dependency><groupId>com.yammer.metrics</groupId><artifactId>metrics-core</artifactId><version>2.2.0</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version><scope>provided</scope></dependency>
    <!-- Reads logging configurations of users; shipped with Kafka's tools too. -->
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId><version>${log4j.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><version>${log4j.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-sim</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- What bin/ puts on the class path. Before the jar, so that a jar says that the libraries are all there. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>check-dependencies</id>
            <configuration>
              <!-- Found by name at run time: the native transport, BoringSSL and where the log goes. -->
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <dependency>io.netty:netty-transport-native-epoll</dependency>
                <dependency>io.netty:netty-tcnative-boringssl-static</dependency>
                <dependency>org.slf4j:slf4j-jdk14</dependency>
              </ignoredUnusedDeclaredDependencies>
            </configuration>
          </execution>
          <execution>
            <id>libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
          <!-- What the console's pages use in browsers; never on the class path. -->
          <execution>
            <id>web-libraries</id>
            <phase>process-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>${preact.version}</version>
                  <includes>**/${preact.version}/dist/preact.umd.js,**/hooks/dist/hooks.umd.js,**/${preact.version}/LICENSE</includes>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                      <pattern>^.*/LICENSE$</pattern><replacement>preact-license.txt</replacement>
                    </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                    <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                      <pattern>^.*/([^/]+)$</pattern><replacement>$1</replacement>
                    </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  </fileMappers>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.outputDirectory}/dev/odradek/broker/console/web/lib</outputDirectory>
              <markersDirectory>${project.build.directory}/web-libraries</markersDirectory>
            </configuration>
          </execution>
          <!-- Found where bin/ says they are, they need not be unpacked to /tmp at every start, which may be read-only or
               run no programs. Those of the codecs have the same name on each machine, so each machine has a folder. -->
          <execution>
            <id>native-libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>netty-transport-native-epoll,netty-tcnative-boringssl-static,zstd-jni,snappy-java,lz4-java</includeArtifactIds>
              <includes>META-INF/native/*.so,${native.machines}</includes>
              <fileMappers>
                <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  <pattern>^(META-INF/native|.*[Ll]inux)/(.*)</pattern><replacement>$2</replacement>
                </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                <!-- The machines' names are those of bash's HOSTTYPE, which bin/odradek-jdk.sh uses. -->
                <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  <pattern>^amd64/</pattern><replacement>x86_64/</replacement>
                </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  <pattern>^ppc64le/</pattern><replacement>powerpc64le/</replacement>
                </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
              </fileMappers>
              <outputDirectory>${project.build.directory}/native</outputDirectory>
              <!-- What has been unpacked is known where it lies, so that it comes again when the folder is gone. -->
              <markersDirectory>${project.build.directory}/native/unpacked</markersDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
