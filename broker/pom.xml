<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.odradek</groupId>
    <artifactId>odradek-broker-parent</artifactId>
    <version>${revision}</version>
    <relativePath>parent/pom.xml</relativePath>
  </parent>
  <artifactId>odradek-broker</artifactId>
  <name>Odradek broker: the process, assembled from its modules</name>

  <properties>
    <broker.folder>${project.basedir}</broker.folder>
    <!-- No other module is built meanwhile, and tests of whole nodes spend much of their time waiting. -->
    <test.forks>1.5C</test.forks>
    <!-- The platforms for which every codec has a native library. -->
    <native.machines>**/linux/amd64/*.so,**/linux/aarch64/*.so,**/linux/ppc64le/*.so,**/linux/riscv64/*.so,**/linux/s390x/*.so,**/Linux/x86_64/*.so,**/Linux/x86_64-musl/*.so,**/Linux/aarch64/*.so,**/Linux/ppc64le/*.so,**/Linux/riscv64/*.so,**/Linux/s390x/*.so</native.machines>
  </properties>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-request</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-console</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-plugin</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-registry</artifactId></dependency>
    <dependency><groupId>net.sourceforge.argparse4j</groupId><artifactId>argparse4j</artifactId></dependency>
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><scope>runtime</scope></dependency>

    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-rpc</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-security</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-net</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-replication</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-console</artifactId><type>test-jar</type></dependency>
    <!-- Not on the broker's class path, but built before it: a complete broker has the S3 client, Avro and Protobuf. -->
    <dependency>
      <groupId>dev.odradek</groupId><artifactId>odradek-broker-schema</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.odradek</groupId><artifactId>odradek-broker-s3</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><version>${log4j.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The scripts would take a jar beside the broker's for a part of it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals><goal>test-jar</goal></goals>
            <configuration><outputDirectory>${project.build.directory}/fixtures</outputDirectory></configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The commit is a resource of this module, so that a new commit compiles nothing again. See BuildCommit. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>record-commit</id>
            <phase>generate-resources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>bash</executable>
              <arguments><argument>${project.basedir}/../package/commit.sh</argument></arguments>
              <outputFile>${project.build.outputDirectory}/dev/odradek/broker/commit</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The scripts put all of lib/ on the class path, so no jar of an earlier build may remain in it. The broker's jar is deleted
           too, because it marks a complete build. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>delete-copied-jars</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>lib/*</include>
                    <include>*.jar</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Copies the jars that bin/ puts on the class path. Runs before the broker's jar is built, so that the jar's existence
           implies that all libraries are present. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>check-dependencies</id>
            <configuration>
              <!-- Used only by tests. Declaring them with test scope would remove them from the distribution. -->
              <ignoredUsedUndeclaredDependencies combine.children="append">
                <dependency>io.netty:*</dependency>
              </ignoredUsedUndeclaredDependencies>
              <!-- Needed at run time by `security`, and in tests by `plugin`. -->
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <dependency>org.bitbucket.b_c:jose4j</dependency>
                <dependency>org.apache.logging.log4j:log4j-core</dependency>
                <!-- Only SettingReadersTest reads their classes. -->
                <dependency>dev.odradek:odradek-broker-s3</dependency>
                <dependency>dev.odradek:odradek-broker-schema</dependency>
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
          <!-- Unpacks the native libraries to the path that bin/ sets, so that they are not unpacked at every start to /tmp,
               which may be read-only or noexec. Each platform has its own directory, because the codec libraries have the same
               names on all. -->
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
                <!-- The platform names are those of bash's HOSTTYPE, which bin/odradek-jdk.sh uses. -->
                <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  <pattern>^amd64/</pattern><replacement>x86_64/</replacement>
                </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  <pattern>^ppc64le/</pattern><replacement>powerpc64le/</replacement>
                </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
              </fileMappers>
              <outputDirectory>${project.build.directory}/native</outputDirectory>
              <!-- The markers are stored with the unpacked files, so that deleting the directory unpacks them again. -->
              <markersDirectory>${project.build.directory}/native/unpacked</markersDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
