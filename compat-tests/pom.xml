<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.odradek</groupId>
    <artifactId>odradek</artifactId>
    <version>${revision}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>odradek-compat-tests</artifactId>
  <name>Odradek compat-tests: Kafka clients and tools against real processes</name>

  <!-- No dependency on Odradek's modules: the tests use only the broker's scripts, sockets and files. The harness that starts
       and monitors broker processes is in src/main, because the benchmarks use it too. -->
  <properties>
    <!-- The unit tests, and process tests that are selected with -Dtest=, share a work directory. -->
    <test.forks>1</test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage-api</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-shell</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.yammer.metrics</groupId><artifactId>metrics-core</artifactId><version>2.2.0</version><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><version>${log4j.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId><version>${log4j.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><version>${log4j.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-kafka</artifactId><scope>test</scope></dependency>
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
              <ignoredUsedUndeclaredDependencies combine.children="append">
                <!-- The Docker API client, a transitive dependency of Testcontainers. -->
                <dependency>com.github.docker-java:*</dependency>
              </ignoredUsedUndeclaredDependencies>
              <!-- Logging for the clients under test. -->
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <dependency>org.apache.logging.log4j:*</dependency>
                <!-- See the profile after-the-product. -->
                <dependency>dev.odradek:odradek-package</dependency>
                <dependency>dev.odradek:odradek-cluster-simulation</dependency>
              </ignoredUnusedDeclaredDependencies>
            </configuration>
          </execution>
          <execution>
            <id>kafka-clients-2.1.1</id>
            <phase>generate-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/clients/2.1.1</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>2.1.1</version></artifactItem>
                <artifactItem><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.3.7-1</version></artifactItem>
                <artifactItem><groupId>org.lz4</groupId><artifactId>lz4-java</artifactId><version>1.5.0</version></artifactItem>
                <artifactItem><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.7.2</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>1.7.25</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.25</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <id>kafka-clients-2.8.2</id>
            <phase>generate-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/clients/2.8.2</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>2.8.2</version></artifactItem>
                <artifactItem><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.4.9-1</version></artifactItem>
                <artifactItem><groupId>org.lz4</groupId><artifactId>lz4-java</artifactId><version>1.7.1</version></artifactItem>
                <artifactItem><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.8.1</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>1.7.30</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.30</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <id>kafka-clients-3.9.2</id>
            <phase>generate-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/clients/3.9.2</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>3.9.2</version></artifactItem>
                <artifactItem><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.5.6-4</version></artifactItem>
                <artifactItem><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>1.10.1</version></artifactItem>
                <artifactItem><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.5</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>1.7.36</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.36</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Creates the AOT caches. They make nodes and tools start much faster, and the tests start hundreds. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>prepare-fast-starts</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>bash</executable>
              <arguments><argument>${project.basedir}/../bin/odradek-build.sh</argument></arguments>
              <skip>${skipITs}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Runs the unit tests, or those selected with -Dtest=. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- In a short test, optimizing the client code costs more than it saves. -->
          <argLine>${test.jvm.args} -XX:TieredStopAtLevel=1</argLine>
          <environmentVariables>
            <!-- Ryuk, which cleans up after a killed test JVM, would have to be pulled from a registry. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <!-- Containers use the host network. An engine without a bridge network cannot report another address. -->
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
          <systemPropertyVariables>
            <odradek.work>${project.build.directory}/work/${surefire.forkNumber}</odradek.work>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <!-- Most tests spend more time waiting than computing. -->
          <execution>
            <id>integration-tests</id>
            <configuration>
              <forkCount>3</forkCount>
              <!-- By package: `start` has the shortest classes and comes last, so the forks finish together. -->
              <runOrder>alphabetical</runOrder>
              <excludedGroups>alone</excludedGroups>
              <systemPropertyVariables>
                <!-- These nodes run for seconds, too briefly for the optimizing compiler to pay off. Other nodes keep it. -->
                <odradek.compat.node.options>-XX:TieredStopAtLevel=1</odradek.compat.node.options>
              </systemPropertyVariables>
            </configuration>
          </execution>
          <execution>
            <id>integration-tests-alone</id>
            <goals><goal>integration-test</goal></goals>
            <configuration>
              <groups>alone &amp; (${it.tags})</groups>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Makes a parallel build finish the distribution, and the simulations that need all processors, before these tests start.
         It adds nothing to the class path. With -Dtest=, this module runs on its own against the previous build. -->
    <profile>
      <id>after-the-product</id>
      <activation><property><name>!test</name></property></activation>
      <dependencies>
        <dependency>
          <groupId>dev.odradek</groupId><artifactId>odradek-package</artifactId><version>${project.version}</version>
          <type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>dev.odradek</groupId><artifactId>odradek-cluster-simulation</artifactId><version>${project.version}</version>
          <type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
