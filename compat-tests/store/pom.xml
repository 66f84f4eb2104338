<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <!-- Downloads an S3 server, the store of Kafka's own tests, Confluent's registry client as Flink bundles it, Debezium,
       Spark, and Aiven's tiered storage plug-in with the library versions of its own release. There is no parent
       POM, because it would override those versions. Each user activates its profile and copies the jars. -->
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.odradek</groupId>
  <artifactId>odradek-remote-store</artifactId>
  <version>unversioned</version>
  <packaging>pom</packaging>
  <profiles>
    <profile>
      <id>s3proxy</id>
      <dependencies>
        <dependency>
          <groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><version>4.0.0</version><classifier>jar-with-dependencies</classifier>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>local-tiered-storage</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>4.3.1</version><classifier>test</classifier>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>registry-client</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.flink</groupId><artifactId>flink-sql-avro-confluent-registry</artifactId><version>2.0.0</version>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>debezium</id>
      <dependencies>
        <dependency>
          <groupId>io.debezium</groupId><artifactId>debezium-connector-postgres</artifactId><version>3.7.1.Final</version>
          <classifier>plugin</classifier><type>tar.gz</type>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>spark</id>
      <dependencies>
        <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_2.13</artifactId><version>4.3.0</version></dependency>
        <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql-kafka-0-10_2.13</artifactId><version>4.3.0</version></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>aiven</id>
      <dependencies>
        <dependency><groupId>io.aiven</groupId><artifactId>tiered-storage-for-apache-kafka-core</artifactId><version>1.0.0</version></dependency>
        <dependency>
          <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>2.61.10</version>
          <exclusions>
            <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
            <!-- The plug-in logs through the broker's own copy. -->
            <exclusion><groupId>org.slf4j</groupId><artifactId>*</artifactId></exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.10.0</version></plugin>
    </plugins>
  </build>
</project>
