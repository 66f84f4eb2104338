<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.odradek</groupId>
    <artifactId>odradek-broker-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../broker/parent/pom.xml</relativePath>
  </parent>
  <artifactId>odradek-cluster-simulation</artifactId>
  <name>Odradek cluster-simulation: whole clusters under faults, in virtual time</name>

  <properties>
    <broker.folder>${project.basedir}/../broker</broker.folder>
    <test.forks>1C</test.forks>
  </properties>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-commands</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-commands-mirror</artifactId><scope>test</scope></dependency>

    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-rpc</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-replication</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-share</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker</artifactId><type>test-jar</type></dependency>
    <!-- The interfaces of the plug-ins that the tests of settings load. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>check-dependencies</id>
            <configuration>
              <!-- Libraries of the broker. -->
              <ignoredUsedUndeclaredDependencies combine.children="append">
                <dependency>io.netty:*</dependency>
              </ignoredUsedUndeclaredDependencies>
              <!-- Planted bugs name its classes. -->
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <dependency>dev.odradek:odradek-broker-replication:test-jar</dependency>
              </ignoredUnusedDeclaredDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
