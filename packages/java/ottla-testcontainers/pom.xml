<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.ottla</groupId>
    <artifactId>ottla-parent</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>ottla-testcontainers</artifactId>
  <name>Ottla for Testcontainers</name>
  <description>OttlaContainer, a KafkaContainer that needs no Docker.</description>

  <properties>
    <module.name>dev.ottla.testcontainers</module.name>
  </properties>

  <!-- The application chooses the version of Testcontainers. The project in tests/ runs the jar with 1.21 and 2. -->
  <dependencies>
    <dependency>
      <groupId>dev.ottla</groupId>
      <artifactId>ottla</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers-kafka</artifactId>
      <version>2.0.5</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
