<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <!-- Downloads Apache Kafka's broker with the library versions of its own release. There is no parent POM, because it would
       override those versions. KafkaRelease and bin/odradek-benchmark.sh pass kafka.version and copy the jars. -->
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.odradek</groupId>
  <artifactId>odradek-kafka-release</artifactId>
  <version>unversioned</version>
  <packaging>pom</packaging>
  <properties>
    <log4j.version>2.25.6</log4j.version>
    <scala.version>2.13</scala.version>
  </properties>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_${scala.version}</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j-impl</artifactId><version>${log4j.version}</version></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><version>${log4j.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.10.0</version></plugin>
    </plugins>
  </build>
  <profiles>
    <!-- This release predates Scala 2.13, and its own ZooKeeper client does not work on Java 17. -->
    <profile>
      <id>kafka-2.1</id>
      <activation><property><name>kafka.version</name><value>2.1.1</value></property></activation>
      <properties><scala.version>2.12</scala.version></properties>
      <dependencies>
        <dependency>
          <groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.5.9</version>
          <exclusions><exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-log4j12</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
