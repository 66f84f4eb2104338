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
  <artifactId>odradek-package</artifactId>
  <name>Odradek package: distribution archive, Debian package and container image</name>

  <properties>
    <!-- The SBOM from which the third-party notices are written. Only a release has one. -->
    <sbom/>
  </properties>

  <dependencies>
    <!-- These modules must be built first, because their output is packaged. -->
    <dependency>
      <groupId>dev.odradek</groupId><artifactId>odradek-commands</artifactId><version>${project.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.odradek</groupId><artifactId>odradek-tools</artifactId><version>${project.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- No class uses the dependencies. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution><id>check-dependencies</id><configuration><skip>true</skip></configuration></execution>
        </executions>
      </plugin>
      <!-- A profile cannot depend on the goal, and every other goal must build the packages. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>decide-on-packages</id>
            <goals><goal>regex-property</goal></goals>
            <configuration>
              <name>packages.skip</name>
              <value>goals ${session.goals}</value>
              <regex>goals \[(clean, )?${goal.without.packages}]</regex>
              <replacement>true</replacement>
              <failIfNoMatch>false</failIfNoMatch>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Creates the directory trees of both packages, and their AOT caches. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>lay-out</id>
            <phase>prepare-package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>bash</executable>
              <arguments>
                <argument>${project.basedir}/lay-out.sh</argument>
                <argument>${project.version}</argument>
                <argument>${project.build.outputTimestamp}</argument>
              </arguments>
              <environmentVariables><SBOM>${sbom}</SBOM></environmentVariables>
              <skip>${packages.skip}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>archive.xml</descriptor></descriptors>
              <finalName>odradek-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <skipAssembly>${packages.skip}</skipAssembly>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- jdeb requires no Debian tools. -->
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <executions>
          <execution>
            <id>debian-package</id>
            <phase>package</phase>
            <goals><goal>jdeb</goal></goals>
            <configuration>
              <controlDir>${project.basedir}/debian</controlDir>
              <deb>${project.build.directory}/odradek_${project.version}_all.deb</deb>
              <skip>${packages.skip}</skip>
              <attach>false</attach>
              <dataSet>
                <data>
                  <src>${project.build.directory}/debian.tar</src>
                  <type>archive</type>
                  <excludes>etc/**</excludes>
                  <mapper><type>perm</type><uid>0</uid><gid>0</gid><user>root</user><group>root</group></mapper>
                </data>
                <data>
                  <src>${project.build.directory}/debian.tar</src>
                  <type>archive</type>
                  <includes>etc/**</includes>
                  <conffile>true</conffile>
                  <mapper><type>perm</type><uid>0</uid><gid>0</gid><user>root</user><group>root</group></mapper>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <properties><sbom>${project.basedir}/../target/bom.xml</sbom></properties>
      <!-- Other modules copy files from these jars without depending on them, so the SBOM would omit them. -->
      <dependencies>
        <dependency>
          <groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.previous.version}</version>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>${preact.version}</version></dependency>
      </dependencies>
    </profile>
    <!-- Builds the container image. Requires Debian's apt. -->
    <profile>
      <id>image</id>
      <properties><goal.without.packages>none</goal.without.packages></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>image</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>bash</executable>
                  <arguments><argument>${project.basedir}/image.sh</argument></arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
