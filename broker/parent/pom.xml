<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.odradek</groupId>
    <artifactId>odradek</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>odradek-broker-parent</artifactId>
  <packaging>pom</packaging>
  <name>Odradek broker/parent: the build settings of the broker's modules and their users</name>

  <properties>
    <!-- The broker/ directory. -->
    <broker.folder>${project.basedir}/..</broker.folder>
    <!-- Several of these modules are built at once, and each further JVM loads and compiles the same classes again. -->
    <test.forks>0.5C</test.forks>
    <test.jvm.args>-Xmx1g -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED -Djava.util.logging.config.file="${broker.folder}/src/test/resources/logging.properties"</test.jvm.args>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-rpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-security</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-net</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-replication</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-balancer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-repair</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-coordinator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-share</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-tier</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-monitoring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-request</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-schema</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-registry</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-plugin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-commands-mirror</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-commands</artifactId><version>${project.version}</version></dependency>

      <!-- Test fixtures for dependent modules. -->
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-raft</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-rpc</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-security</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-net</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-cluster</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-replication</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-coordinator</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-share</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-tier</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-console</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-sim</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <executions>
            <!-- Maven resolves these jars even with maven.test.skip, so it builds empty ones then. -->
            <execution>
              <id>test-fixtures</id>
              <configuration><skip>false</skip></configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>check-dependencies</id>
            <configuration>
              <!-- A module declares only the modules directly below it. It may also use their transitive modules and basic
                   libraries. ArchitectureTest checks the dependency directions. -->
              <ignoredUsedUndeclaredDependencies combine.children="append">
                <dependency>dev.odradek:*</dependency>
                <dependency>io.netty:netty-buffer</dependency>
                <dependency>org.pcollections:pcollections</dependency>
                <dependency>org.slf4j:slf4j-api</dependency>
              </ignoredUsedUndeclaredDependencies>
              <ignoredNonTestScopedDependencies combine.children="append">
                <dependency>dev.odradek:*</dependency>
                <dependency>io.netty:*</dependency>
                <dependency>org.pcollections:pcollections</dependency>
              </ignoredNonTestScopedDependencies>
              <!-- Test dependencies of every module, whether or not its tests reference them. -->
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <dependency>dev.odradek:odradek-broker-rpc:test-jar</dependency>
                <dependency>dev.odradek:odradek-sim</dependency>
                <dependency>org.slf4j:slf4j-jdk14</dependency>
              </ignoredUnusedDeclaredDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
