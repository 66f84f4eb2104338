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
  <artifactId>odradek-repository-checks</artifactId>
  <name>Odradek repository-checks: tests of the architecture, the build and the CI scripts</name>

  <properties>
    <broker.folder>${project.basedir}/../broker</broker.folder>
  </properties>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-commands</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>dev.odradek</groupId><artifactId>odradek-broker-schema</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.odradek</groupId><artifactId>odradek-broker-s3</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <!-- BuildChecksTest runs the compiler checks with these dependencies. -->
    <dependency>
      <groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version>
      <scope>test</scope>
    </dependency>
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
              <!-- Used by the javac process that BuildChecksTest starts. -->
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <dependency>com.google.errorprone:error_prone_core</dependency>
                <dependency>com.uber.nullaway:nullaway</dependency>
                <!-- ArchitectureTest reads their classes. -->
                <dependency>dev.odradek:*</dependency>
              </ignoredUnusedDeclaredDependencies>
              <!-- Libraries of the broker, which the planted violations use. -->
              <ignoredUsedUndeclaredDependencies combine.children="append">
                <dependency>io.netty:*</dependency>
              </ignoredUsedUndeclaredDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
