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

  <artifactId>pinfold-gateway</artifactId>
  <name>Pinfold gateway</name>
  <description>The IPFS HTTP gateway, which serves pinned content from the daemons that store it.</description>

  <dependencies>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-pins-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-content</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-server</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.ben-manes.caffeine</groupId>
      <artifactId>caffeine</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-cbor</artifactId>
    </dependency>
    <dependency>
      <groupId>commons-codec</groupId>
      <artifactId>commons-codec</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
      <version>${commons-compress.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-pins</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinfold</groupId>
      <artifactId>pinfold-systems</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
