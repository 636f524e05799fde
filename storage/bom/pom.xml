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

  <artifactId>pinfold-bom</artifactId>
  <packaging>pom</packaging>
  <name>Pinfold bom</name>
  <description>Bill of materials with matching versions of Pinfold's libraries.</description>

  <properties>
    <!-- Keeps the dependencyManagement section in the published POM. -->
    <flatten.mode>bom</flatten.mode>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.pinfold</groupId>
        <artifactId>pinfold-base</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pinfold</groupId>
        <artifactId>pinfold-documents</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pinfold</groupId>
        <artifactId>pinfold-shards</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pinfold</groupId>
        <artifactId>pinfold-replication</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pinfold</groupId>
        <artifactId>pinfold-mongo</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pinfold</groupId>
        <artifactId>pinfold-volumes-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pinfold</groupId>
        <artifactId>pinfold-zfs</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pinfold</groupId>
        <artifactId>pinfold-backup</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <version>${flatten.version}</version>
          <configuration>
            <pomElements>
              <dependencies>remove</dependencies>
              <properties>remove</properties>
            </pomElements>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
