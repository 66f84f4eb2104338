<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.odradek</groupId>
  <artifactId>odradek</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Odradek</name>
  <description>A broker compatible with Apache Kafka.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <!-- In dependency order: each module uses only those before it. See the diagram in docs/internals/architecture.md. -->
  <modules>
    <module>base</module>
    <module>sim</module>
    <module>wire/generator</module>
    <module>wire</module>
    <module>log</module>
    <module>raft</module>
    <module>groups</module>
    <module>broker/parent</module>
    <module>broker/config</module>
    <module>broker/rpc</module>
    <module>broker/security</module>
    <module>broker/net</module>
    <module>broker/cluster</module>
    <module>broker/replication</module>
    <module>broker/balancer</module>
    <module>broker/repair</module>
    <module>broker/coordinator</module>
    <module>broker/share</module>
    <module>broker/tier</module>
    <module>broker/s3</module>
    <module>broker/monitoring</module>
    <module>broker/request</module>
    <module>broker/console</module>
    <module>broker/schema</module>
    <module>broker/registry</module>
    <module>broker/plugin</module>
    <module>broker</module>
    <module>commands/mirror</module>
    <module>commands</module>
    <module>cluster-simulation</module>
    <module>repository-checks</module>
    <module>testing</module>
    <module>tools</module>
    <module>package</module>
    <module>compat-tests/spring</module>
    <module>compat-tests</module>
    <module>benchmarks</module>
  </modules>

  <properties>
    <!-- The version of Odradek. After a change, package/copy-version.sh updates the files that cannot refer to it. -->
    <revision>1.2.0</revision>

    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Maven may run on an older Java, and then forks the tools of JDK 25. The profile `jdk-25` overrides both. -->
    <toolchain.phase>validate</toolchain.phase>
    <java.executable>java</java.executable>

    <!-- The Kafka release whose message definitions the build reads, and which all compatibility tests use as their oracle. -->
    <kafka.version>4.4.0</kafka.version>
    <!-- The previous release. It supplies MirrorMaker, which the build cannot resolve at kafka.version, and the utility classes
         that plug-ins built for it need. See tools/pom.xml. -->
    <kafka.previous.version>4.3.2</kafka.previous.version>
    <!-- The newest release of connect-file, connect-basic-auth-extension and trogdor that the build can resolve. -->
    <kafka.extras.version>4.3.1</kafka.extras.version>
    <!-- The release that defines the legacy request versions, which Kafka 4 removed (KIP-896), and is the oracle for them. -->
    <kafka.legacy.version>3.9.1</kafka.legacy.version>

    <netty.version>4.2.22.Final</netty.version>
    <lz4.version>1.17.1</lz4.version>
    <snappy.version>1.1.10.13</snappy.version>
    <zstd.version>1.6.0-3</zstd.version>
    <caffeine.version>3.3.1</caffeine.version>
    <pcollections.version>6.0.0</pcollections.version>
    <!-- Kafka's library, so that the coordinators of a mixed cluster accept the same patterns. PatternCost models its costs. -->
    <re2j.version>1.9</re2j.version>
    <hash4j.version>0.32.0</hash4j.version>
    <!-- Same version as Kafka, whose tools are on the test class path. -->
    <argparse4j.version>0.7.0</argparse4j.version>
    <slf4j.version>2.0.20</slf4j.version>
    <!-- Same minor version as Kafka. -->
    <log4j.version>2.25.6</log4j.version>
    <!-- Later versions in Maven Central can treat an object in a JSON response as an element (CVE-2026-22028). -->
    <preact.version>10.26.4</preact.version>
    <jspecify.version>1.0.1</jspecify.version>
    <jose4j.version>0.9.7</jose4j.version>
    <jackson.version>2.23.1</jackson.version>

    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <testcontainers.version>2.0.5</testcontainers.version>

    <!-- Before 3.6, Surefire loads test classes in Maven's own JVM, which may be older than they are. -->
    <surefire.version>3.6.1</surefire.version>

    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>

    <!-- JVM options for tests. Add options here that tests need, or that keep JVM warnings out of the test output. -->
    <test.jvm.args>-Xmx1g -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED</test.jvm.args>
    <flatten.mode>resolveCiFriendliesOnly</flatten.mode>
    <!-- Only the test library is published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <skipITs>false</skipITs>
    <!-- To stay short, `mvn verify` leaves the dependency analysis and the packages to the profile `extended`. -->
    <mdep.analyze.skip>true</mdep.analyze.skip>
    <goal.without.packages>verify</goal.without.packages>
    <!-- JUnit tag expressions that select the unit tests and the process tests. The profile `extended` selects all others that
         are not tagged `long`. -->
    <test.tags>!long &amp; !extended</test.tags>
    <it.tags>!long &amp; smoke</it.tags>
    <!-- Unit tests are too short for the optimizing compiler to pay off. `long` and `named-tests-alone` enable it. -->
    <test.jit.level>1</test.jit.level>
    <!-- The number of test JVMs of a module. -->
    <test.forks>1C</test.forks>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-base</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-wire-generator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-wire</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-groups</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-compat-tests</artifactId><version>${project.version}</version></dependency>

      <dependency>
        <groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <!-- Also aligns the Jackson modules of Kafka's tools, which must all have one minor version. -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.testcontainers</groupId><artifactId>testcontainers-bom</artifactId><version>${testcontainers.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId><version>${hash4j.version}</version></dependency>
      <dependency><groupId>net.sourceforge.argparse4j</groupId><artifactId>argparse4j</artifactId><version>${argparse4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>${jose4j.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>

      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.4.2</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.21.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.10.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>1.15</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId><version>3.6.1</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-toolchains-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.14.1</version>
          <configuration>
            <release>${maven.compiler.release}</release>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- A forked javac is too short-lived for the C2 compiler. Disabling C2 halves the build time. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
              <!-- Its launcher starts with a heap of 8 MB, and growing that takes a seventh of the time. -->
              <arg>-J-Xms384m</arg>
              <!-- See .mvn/javac-cache.sh. The JVM ignores a cache that is missing, or that another JDK has created. -->
              <arg>-J-XX:AOTCache=${maven.multiModuleProjectDirectory}/target/javac.aot</arg>
              <arg>-J-Xlog:disable</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <!-- Fix the format with `JAVA_HOME=<jdk 25> mvn spotless:apply`. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <java>
              <includes><include>src/*/java/**/*.java</include></includes>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
                <style>AOSP</style>
              </googleJavaFormat>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>${test.jvm.args} -XX:TieredStopAtLevel=${test.jit.level}</argLine>
            <groups>${test.tags}</groups>
            <trimStackTrace>false</trimStackTrace>
            <forkCount>${test.forks}</forkCount>
            <!-- Simulations take longest, so they start first. -->
            <runOrder>reversealphabetical</runOrder>
            <includes><include>**/*Test.java</include></includes>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>${test.jvm.args}</argLine>
            <groups>${it.tags}</groups>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- Process-level tests (*IT). Failures are reported, and fail the build, after all tests have run. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <id>integration-tests</id>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
          </execution>
        </executions>
      </plugin>
      <!-- Maven 3 would install and deploy POMs in which ${revision} is unresolved. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.8.0</version>
        <executions>
          <execution>
            <id>resolve-version</id>
            <phase>verify</phase>
            <goals><goal>flatten</goal></goals>
            <configuration>
              <flattenMode>${flatten.mode}</flattenMode>
              <updatePomFile>true</updatePomFile>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Reports a missing JDK and the searched locations in one line. The toolchain plugin's message has neither. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>name-the-missing-jdk</id>
            <phase>validate</phase>
            <inherited>false</inherited>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>bash</executable>
              <quietLogs>true</quietLogs>
              <commandlineArgs>-c "[ -e ~/.m2/toolchains.xml ] || { . bin/odradek-jdk.sh; odradek_find_jdk >/dev/null; } || true"</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <executions>
          <execution>
            <id>find-jdk-25</id>
            <phase>${toolchain.phase}</phase>
            <goals><goal>select-jdk-toolchain</goal></goals>
            <!-- Never use Maven's own JDK: a forked `java` would then be the first on the PATH, of any version. -->
            <configuration><version>[25,)</version><useJdk>Never</useJdk></configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Checks that each module declares exactly the dependencies that it uses. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>check-dependencies</id>
            <phase>verify</phase>
            <goals><goal>analyze-only</goal></goals>
            <configuration>
              <failOnWarning>true</failOnWarning>
              <ignoredUsedUndeclaredDependencies>
                <!-- Transitive test dependencies of junit-jupiter and of the oracle's jars. -->
                <dependency>org.junit.jupiter:*</dependency>
                <dependency>org.opentest4j:*</dependency>
                <dependency>org.apache.kafka:*</dependency>
                <dependency>org.scala-lang:*</dependency>
              </ignoredUsedUndeclaredDependencies>
              <ignoredUnusedDeclaredDependencies>
                <dependency>org.junit.jupiter:junit-jupiter</dependency>
                <dependency>org.assertj:assertj-core</dependency>
                <!-- The oracle's jars are also run as processes, or loaded by name. -->
                <dependency>org.apache.kafka:*</dependency>
                <!-- A module may use these annotations only on packages, which leaves no reference in its classes. -->
                <dependency>org.jspecify:jspecify</dependency>
              </ignoredUnusedDeclaredDependencies>
              <ignoredNonTestScopedDependencies>
                <dependency>org.jspecify:jspecify</dependency>
              </ignoredNonTestScopedDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- If Maven itself runs on JDK 25, it compiles all modules in its own JVM, which is much faster. -->
    <profile>
      <id>jdk-25</id>
      <activation>
        <jdk>[25,)</jdk>
        <file><exists>${java.home}/bin/javac</exists></file>
      </activation>
      <properties>
        <toolchain.phase>none</toolchain.phase>
        <java.executable>${java.home}/bin/java</java.executable>
      </properties>
    </profile>
    <!-- Checks lint, nullness and the declared dependencies, which doubles the compile time. Maven must run on JDK 25, whose
         compiler .mvn/jvm.config opens. .ci/run selects this profile, and .ci/check marks the modules that need it. -->
    <profile>
      <id>checks</id>
      <activation>
        <property><name>changed.only</name></property>
        <file><exists>${basedir}/target/changed</exists></file>
      </activation>
      <properties><mdep.analyze.skip>false</mdep.analyze.skip></properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-Xlint:all,-processing,-serial,-classfile,-requires-automatic,-path</arg>
                  <arg>-Werror</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableAllWarnings -XepExcludedPaths:.*/generated-sources/.* -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:NullAway:ERROR -Xep:MissingOverride:ERROR -Xep:UnusedVariable:ERROR -Xep:UnusedMethod:ERROR -Xep:DefaultCharset:ERROR -Xep:ReferenceEquality:ERROR -Xep:FutureReturnValueIgnored:ERROR -Xep:CatchAndPrintStackTrace:ERROR -Xep:StreamResourceLeak:ERROR -Xep:NarrowingCompoundAssignment:ERROR -Xep:IntLongMath:ERROR -Xep:WaitNotInLoop:ERROR -Xep:Finally:ERROR -Xep:EqualsGetClass:ERROR -Xep:OperatorPrecedence:ERROR -Xep:UnnecessaryParentheses:OFF</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Adds what only a release has. package/release.sh selects it. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <inherited>false</inherited>
            <executions><execution><id>sbom</id><phase>package</phase><goals><goal>makeAggregateBom</goal></goals></execution></executions>
            <configuration>
              <projectType>application</projectType>
              <skipNotDeployed>false</skipNotDeployed>
              <skipAttach>true</skipAttach>
              <!-- These modules are not part of the archive. -->
              <excludeArtifactId>odradek-sim,odradek-cluster-simulation,odradek-repository-checks,odradek-wire-generator,odradek-broker-parent,odradek-testing</excludeArtifactId>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Failsafe itself ignores -DskipTests. -->
    <profile>
      <id>skip-tests</id>
      <activation><property><name>skipTests</name></property></activation>
      <properties>
        <skipITs>true</skipITs>
        <goal.without.packages>none</goal.without.packages>
      </properties>
    </profile>
    <!-- Runs only what the default build leaves out to stay short, except for the tests tagged `long`. -->
    <profile>
      <id>extended</id>
      <properties>
        <test.tags>!long &amp; extended</test.tags>
        <it.tags>!long &amp; !smoke</it.tags>
        <mdep.analyze.skip>false</mdep.analyze.skip>
        <goal.without.packages>none</goal.without.packages>
      </properties>
    </profile>
    <!-- `-Dit.test=` selects any process test that is not tagged `long`, unless a later profile selects others. -->
    <profile>
      <id>named-process-tests</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><it.tags>!long</it.tags></properties>
    </profile>
    <!-- Runs only the tests tagged `long`, which the default build excludes. -->
    <profile>
      <id>long</id>
      <!-- Only FlinkIT needs this module and its large dependencies. -->
      <modules><module>compat-tests/flink</module></modules>
      <properties>
        <test.tags>long</test.tags>
        <it.tags>long</it.tags>
        <goal.without.packages>none</goal.without.packages>
        <test.jit.level>4</test.jit.level>
      </properties>
    </profile>
    <!-- `-Dtest=` selects any test, even an *IT or one tagged `long`. Surefire runs it, and no other tests run. -->
    <profile>
      <id>named-tests-alone</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <skipITs>true</skipITs>
        <test.tags>any() | none()</test.tags>
        <test.jit.level>4</test.jit.level>
      </properties>
    </profile>
  </profiles>
</project>
