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
  <artifactId>odradek-broker-monitoring</artifactId>
  <name>Odradek broker/monitoring: JMX, Prometheus, logging and client telemetry</name>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-coordinator</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>

    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-rpc</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-cluster</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-replication</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.yammer.metrics</groupId><artifactId>metrics-core</artifactId><version>2.2.0</version><scope>test</scope></dependency>
  </dependencies>
</project>
