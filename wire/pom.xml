<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.odradek</groupId>
    <artifactId>odradek</artifactId>
    <version>0.1.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>odradek-wire</artifactId>
  <name>Odradek wire: the Kafka protocol</name>

  <properties>
    <kafka.schemas>${project.build.directory}/kafka-schemas</kafka.schemas>
    <generated.messages>${project.build.directory}/generated-sources/messages</generated.messages>
  </properties>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-base</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.version}</version><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-raft</artifactId><version>${kafka.version}</version><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-transaction-coordinator</artifactId><version>${kafka.version}</version><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-share-coordinator</artifactId><version>${kafka.version}</version><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version><scope>test</scope>
    </dependency>
    <!-- Test scope lets the exec plugin find the generator without affecting other class paths. -->
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-wire-generator</artifactId><scope>test</scope></dependency>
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
              <!-- A transitive dependency of netty-buffer that only tests reference. -->
              <ignoredUsedUndeclaredDependencies combine.children="append">
                <dependency>io.netty:netty-common</dependency>
              </ignoredUsedUndeclaredDependencies>
              <!-- A transitive dependency of netty-buffer that only tests reference. -->
              <ignoredNonTestScopedDependencies combine.children="append">
                <dependency>io.netty:netty-common</dependency>
              </ignoredNonTestScopedDependencies>
              <!-- Run by the build. -->
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <dependency>dev.odradek:odradek-wire-generator</dependency>
              </ignoredUnusedDeclaredDependencies>
            </configuration>
          </execution>
          <execution>
            <id>unpack-schemas</id>
            <phase>initialize</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <includes>common/message/*.json,common/metadata/*.json,message/*.json</includes>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version>
                  <outputDirectory>${kafka.schemas}/kafka-clients</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.version}</version>
                  <outputDirectory>${kafka.schemas}/kafka-metadata</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.kafka</groupId><artifactId>kafka-raft</artifactId><version>${kafka.version}</version>
                  <outputDirectory>${kafka.schemas}/kafka-raft</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version>
                  <outputDirectory>${kafka.schemas}/kafka-group-coordinator</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.kafka</groupId><artifactId>kafka-transaction-coordinator</artifactId><version>${kafka.version}</version>
                  <outputDirectory>${kafka.schemas}/kafka-transaction-coordinator</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.kafka</groupId><artifactId>kafka-share-coordinator</artifactId><version>${kafka.version}</version>
                  <outputDirectory>${kafka.schemas}/kafka-share-coordinator</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version>
                  <outputDirectory>${kafka.schemas}/kafka-storage</outputDirectory>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>generate-messages</id>
            <phase>generate-sources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <!-- Uses the toolchain's JDK, because Maven itself may run on an older one. -->
              <executable>java</executable>
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-XX:+UseSerialGC</argument>
                <argument>-classpath</argument>
                <classpath/>
                <argument>dev.odradek.wire.generator.Generator</argument>
                <argument>${kafka.schemas}</argument>
                <argument>${generated.messages}</argument>
                <argument>${kafka.version}</argument>
                <argument>${project.version}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>add-messages</id>
            <phase>generate-sources</phase>
            <goals><goal>add-source</goal></goals>
            <configuration><sources><source>${generated.messages}</source></sources></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
