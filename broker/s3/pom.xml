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
  <artifactId>odradek-broker-s3</artifactId>
  <name>Odradek broker/s3: the S3 client of tiered storage</name>

  <properties>
    <aws.version>2.61.10</aws.version>
  </properties>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-tier</artifactId></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version>
      <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><version>${aws.version}</version></dependency>
    <!-- The credentials chain needs it for web identities (EKS) and assumed roles. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Discards the SDK's logging. See S3Module. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>${slf4j.version}</version><scope>runtime</scope></dependency>

    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-tier</artifactId><type>test-jar</type></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- All of lib/ is loaded, so no jar of an earlier build may remain in it. -->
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
            <id>s3proxy</id>
            <phase>generate-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><version>4.0.0</version>
                  <classifier>jar-with-dependencies</classifier><destFileName>s3proxy.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/s3proxy</outputDirectory>
            </configuration>
          </execution>
          <!-- Copies the SDK and its libraries. The other dependencies are on the broker's class path. -->
          <execution>
            <id>libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>software.amazon,org.apache.httpcomponents,org.reactivestreams,org.slf4j</includeGroupIds>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>check-dependencies</id>
            <configuration>
              <!-- The SDK's modules and its HTTP client, whose versions the SDK determines. -->
              <ignoredUsedUndeclaredDependencies combine.children="append">
                <dependency>software.amazon.awssdk:*</dependency>
                <dependency>org.apache.httpcomponents.*:*</dependency>
              </ignoredUsedUndeclaredDependencies>
              <!-- Loaded by name. -->
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <dependency>software.amazon.awssdk:sts</dependency>
                <dependency>org.slf4j:slf4j-nop</dependency>
              </ignoredUnusedDeclaredDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- SLF4J warns if it finds two back ends. -->
          <classpathDependencyExcludes><exclude>org.slf4j:slf4j-jdk14</exclude></classpathDependencyExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
