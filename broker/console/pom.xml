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
  <artifactId>odradek-broker-console</artifactId>
  <name>Odradek broker/console: the web console and its HTTP API</name>

  <dependencies>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-net</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-monitoring</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-balancer</artifactId></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-repair</artifactId></dependency>

    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-rpc</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-security</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.odradek</groupId><artifactId>odradek-broker-cluster</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- Problems link to the runbooks, which must be readable without Internet access. -->
      <resource>
        <directory>../../docs</directory>
        <includes><include>operating/*.md</include><include>reference/*.md</include></includes>
        <targetPath>dev/odradek/broker/console/web/manual</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution><id>test-fixtures</id><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- Browser libraries for the console's pages. They are never on the class path. -->
          <execution>
            <id>web-libraries</id>
            <phase>process-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>${preact.version}</version>
                  <includes>**/${preact.version}/dist/preact.umd.js,**/hooks/dist/hooks.umd.js,**/${preact.version}/LICENSE</includes>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                      <pattern>^.*/LICENSE$</pattern><replacement>preact-license.txt</replacement>
                    </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                    <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                      <pattern>^.*/([^/]+)$</pattern><replacement>$1</replacement>
                    </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  </fileMappers>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.outputDirectory}/dev/odradek/broker/console/web/lib</outputDirectory>
              <markersDirectory>${project.build.directory}/web-libraries</markersDirectory>
              <!-- The markers outlive the files, because .ci/check deletes the classes of a changed module. -->
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
