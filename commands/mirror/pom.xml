<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.odradek</groupId>
    <artifactId>odradek-broker-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../broker/parent/pom.xml</relativePath>
  </parent>
  <artifactId>odradek-commands-mirror</artifactId>
  <name>Odradek commands/mirror: copies another cluster with the same offsets</name>

  <properties>
    <broker.folder>${project.basedir}/../../broker</broker.folder>
  </properties>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-net</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-plugin</artifactId></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></dependency>
    <dependency><groupId>net.sourceforge.argparse4j</groupId><artifactId>argparse4j</artifactId></dependency>

    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-rpc</artifactId><type>test-jar</type></dependency>
  </dependencies>
</project>
