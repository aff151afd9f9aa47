<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of `npm run bench spring`, which both brokers share. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>dev.ottla.bench</groupId>
  <artifactId>spring</artifactId>
  <version>1</version>

  <repositories>
    <repository>
      <id>ottla</id>
      <url>${ottla.repository}</url>
    </repository>
  </repositories>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-kafka</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-kafka-test</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.ottla</groupId>
      <artifactId>ottla-spring</artifactId>
      <version>0.1.0</version>
    </dependency>
  </dependencies>
</project>
