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

  <artifactId>pinfold-pins-backup</artifactId>
  <name>Pinfold server backup</name>
  <description>Schedules, verifies and prunes the backups of a server's pins and documents.</description>

  <dependencies>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-pins</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-store-cql</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-shards</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-pins-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
