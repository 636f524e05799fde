<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.pinfold</groupId>
    <artifactId>pinfold-parent</artifactId>
    <version>1.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>pinfold-fleet</artifactId>
  <name>Pinfold fleet simulation</name>
  <description>Runs the server and its agents deterministically against a model of Kubo.</description>

  <properties>
    <tests.jvm>@jvm.options</tests.jvm>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-content-backup</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-pins</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-http</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-agent</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-http-kernel</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-pins-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-systems</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
