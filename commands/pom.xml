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
  <artifactId>odradek-commands</artifactId>
  <name>Odradek commands: the programs that no node loads</name>

  <properties>
    <broker.folder>${project.basedir}/../broker</broker.folder>
  </properties>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-commands-mirror</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>net.sourceforge.argparse4j</groupId><artifactId>argparse4j</artifactId></dependency>

    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-rpc</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The scripts load all of lib/, so no jar of an earlier build may remain in it. This module's jar marks a complete build. -->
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
                  <includes><include>lib/*</include><include>*.jar</include></includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>check-dependencies</id>
            <configuration>
              <!-- Only copied to lib/. -->
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <dependency>dev.odradek:odradek-commands-mirror</dependency>
              </ignoredUnusedDeclaredDependencies>
            </configuration>
          </execution>
          <!-- The other dependencies are on the broker's class path. -->
          <execution>
            <id>libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>odradek-commands-mirror</includeArtifactIds>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
