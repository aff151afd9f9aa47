<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.ottla</groupId>
    <artifactId>ottla-parent</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>ottla-junit</artifactId>
  <name>Ottla for JUnit</name>
  <description>Gives JUnit Jupiter tests a Kafka broker that is reset before each test.</description>

  <properties>
    <module.name>dev.ottla.junit</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.ottla</groupId>
      <artifactId>ottla</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Only BrokerLocksProvider may use an API that 5.11 lacks. The tests run on 5.11. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <version>5.12.2</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
