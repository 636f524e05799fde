<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.pinfold</groupId>
    <artifactId>pinfold-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>pinfold-cli</artifactId>
  <name>Pinfold CLI</name>
  <description>The pinfold command-line tool.</description>

  <properties>
    <skipTests>false</skipTests>
    <!-- For packages: -Dpinfold.commit=$(git rev-parse HEAD). In a checkout the program reads it from .git. -->
    <pinfold.commit />
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-documents</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-files</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-volumes</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-node</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>pinfold</finalName>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${project.basedir}/../../examples</directory>
        <targetPath>demo</targetPath>
        <includes>
          <include>pins.ndjson</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <!-- Applies to shipped dependencies. Remove an entry once no dependency can pull in such a version. -->
            <id>known-holes</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <phase>validate</phase>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>These versions have known vulnerabilities: netty before 4.1.136 CVE-2026-56821 and CVE-2026-56822, logback before 1.5.37 CVE-2026-13006, jackson before 2.22 CVE-2026-54513.</message>
                  <excludes>
                    <exclude>io.netty:*:(,4.1.136.Final):*:compile</exclude>
                    <exclude>io.netty:*:(,4.1.136.Final):*:runtime</exclude>
                    <exclude>ch.qos.logback:*:(,1.5.37):*:compile</exclude>
                    <exclude>ch.qos.logback:*:(,1.5.37):*:runtime</exclude>
                    <exclude>com.fasterxml.jackson.core:*:(,2.21.999):*:compile</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>copy-runtime-dependencies</id>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>dev.pinfold.cli.Pinfold</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
            <manifestEntries>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
              <Pinfold-Commit>${pinfold.commit}</Pinfold-Commit>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
