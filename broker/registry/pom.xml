<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.odradek</groupId>
    <artifactId>odradek-broker-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../parent/pom.xml</relativePath>
  </parent>
  <artifactId>odradek-broker-registry</artifactId>
  <name>Odradek broker/registry: the schema registry</name>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-net</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-coordinator</artifactId></dependency>

    <dependency>
      <groupId>dev.odradek</groupId><artifactId>odradek-broker-schema</artifactId><scope>test</scope>
      <!-- Tests read the log. -->
      <exclusions><exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-rpc</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></dependency>
  </dependencies>
</project>
